package imports

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// condition is one of an endpoint of Gatus, such as "len([BODY].items) > 3".
type condition struct {
	text     string // for notes: without what looks like a secret
	function string // len or has
	subject  string // BODY; empty if the condition can't be read
	path     string // .items
	operator string
	value    string
	other    string // the path in the value, if that is a field of the body, too

	stored []string // the placeholders for what earlier steps have stored
}

var (
	placeholder = pattern.Lazy(`^(?:(len|has)\()?\[([A-Za-z_]+)\](.*)$`)
	reference   = pattern.Lazy(`(?i)^(?:len\(|has\()?\[(?:STATUS|IP|DNS_RCODE|RESPONSE_TIME|BODY|CONNECTED|CONTEXT|(?:CERTIFICATE|DOMAIN)_EXPIRATION)\]`)
	valueWord   = pattern.Lazy(`[^\s(),*]+`)
	pathPart    = pattern.Lazy(`^(?:\.?\[([0-9]+)\]|\.([^.\[\]]+))`)
)

// parseCondition reads a condition. Its placeholder may be on either side.
func parseCondition(text string) condition {
	k := readCondition(text)
	k.text = valueWord().ReplaceAllStringFunc(events.Cut(text, events.MaxArgLen), func(word string) string {
		if !strings.ContainsAny(word, "[]") && isSecretValue(events.Cut(text, 200), word) && !hasVariable(word) {
			return events.Masked
		}
		return word
	})
	return k
}

func readCondition(text string) condition {
	for _, o := range [][2]string{{"==", "=="}, {"!=", "!="}, {"<=", ">="}, {">=", "<="}, {">", "<"}, {"<", ">"}} {
		left, right, ok := strings.Cut(text, " "+o[0]+" ")
		if !ok || len(text) > events.MaxArgLen {
			continue
		}
		left, right, operator := strings.TrimSpace(left), strings.TrimSpace(right), o[0]
		if !reference().MatchString(left) {
			left, right, operator = right, left, o[1]
		}
		m := placeholder().FindStringSubmatch(left)
		other, isField := strings.CutPrefix(right, "[BODY]")
		if isField = isField && other != "" && strings.HasPrefix(left, "[BODY]") && left != "[BODY]"; !isField {
			other = ""
		}
		if m == nil || reference().MatchString(right) && !isField || hasVariable(text) {
			break
		}
		if m[1] != "" {
			m[3] = strings.TrimSuffix(m[3], ")")
		}
		return condition{text: text, function: m[1], subject: strings.ToUpper(m[2]), path: m[3], operator: operator, value: right, other: other}
	}
	return condition{text: text}
}

// is reports whether the condition is about a placeholder itself, with one of these operators.
func (k condition) is(subject string, operators ...string) bool {
	return k.subject == subject && k.function == "" && k.path == "" && slices.Contains(operators, k.operator)
}

// says reports whether the condition wants a placeholder to be true, or to be false.
func (k condition) says(subject string, value bool) bool {
	return k.is(subject, "==") && k.value == strconv.FormatBool(value) || k.is(subject, "!=") && k.value == strconv.FormatBool(!value)
}

func (k condition) compares() bool { return k.operator != "==" && k.operator != "!=" }

// isStored reports whether the value is one from an earlier step.
func (k condition) isStored() bool { return slices.Contains(k.stored, k.value) }

// argument returns what is in pat(...) or any(...).
func (k condition) argument(function string) (inner string, ok bool) {
	inner, ok = strings.CutPrefix(k.value, function+"(")
	return strings.TrimSuffix(inner, ")"), ok && strings.HasSuffix(inner, ")")
}

// values returns the value, or those in any(...).
func (k condition) values() []string {
	if inner, ok := k.argument("any"); ok {
		return list(inner)
	}
	return []string{k.value}
}

// duration returns the value as a time. A number is milliseconds.
func (k condition) duration() (d time.Duration, ok bool) {
	if ms, err := strconv.ParseInt(k.value, 10, 40); err == nil {
		return time.Duration(ms) * time.Millisecond, ms >= 0
	}
	d, err := time.ParseDuration(k.value)
	return d, err == nil && d >= 0
}

// limit returns the time that an answer may take, if the condition is about that.
func (k condition) limit() (d time.Duration, ok bool) {
	d, ok = k.duration()
	return d, ok && d > 0 && k.is("RESPONSE_TIME", "<", "<=")
}

// days returns for how many days a certificate or a domain has to be valid, if the condition is about that.
func (k condition) days(subject string) (days string, ok bool) {
	d, ok := k.duration()
	return strconv.FormatFloat(float64(d.Milliseconds()/86400)/1000, 'f', -1, 64), ok && k.is(subject, ">", ">=")
}

// inner returns TEXT of pat(*TEXT*).
func (k condition) inner() (text string, ok bool) {
	glob, ok := k.argument("pat")
	text = strings.Trim(glob, "*")
	return text, ok && text != "" && strings.HasPrefix(glob, "*") && strings.HasSuffix(glob, "*") && !strings.ContainsAny(text, `*?[\`)
}

// expression returns pat(...) as a regular expression, without anchors.
func (k condition) expression() (expression string, ok bool) {
	glob, ok := k.argument("pat")
	var b strings.Builder
	for i := 0; i < len(glob); i++ {
		switch end := strings.IndexByte(glob[i:], ']'); {
		case glob[i] == '*':
			b.WriteString(".*")
		case glob[i] == '?':
			b.WriteString(".")
		case glob[i] == '[' && end > 0:
			b.WriteString(glob[i : i+end+1])
			i += end
		case glob[i] == '\\' && i+1 < len(glob):
			i++
			fallthrough
		default:
			b.WriteString(regexp.QuoteMeta(glob[i : i+1]))
		}
	}
	_, err := regexp.Compile(b.String())
	return b.String(), ok && err == nil
}

// jsonPath returns a path of Gatus, such as .items[0].name, as JSONPath.
func jsonPath(path string) (converted string, ok bool) {
	converted = "$"
	for path != "" {
		m := pathPart().FindStringSubmatch(path)
		if m == nil {
			return "", false
		}
		path = path[len(m[0]):]
		if m[1] != "" {
			converted += "[" + m[1] + "]"
		} else {
			converted += member(m[2])
		}
	}
	return converted, true
}

// want returns a condition on the answer of a web server, other than its status.
func (k condition) want() (w want, ok bool) {
	if limit, ok := k.limit(); ok {
		return want{condition: fmt.Sprintf("time %s %s", k.operator, limit), args: []string{"-c", limit.String()}}, true
	}
	d, isDuration := k.duration()
	switch {
	case k.is("RESPONSE_TIME", ">", ">=") && isDuration:
		return want{condition: fmt.Sprintf("time %s %s", k.operator, d)}, true
	case k.is("CERTIFICATE_EXPIRATION", "<", "<=", ">", ">=") && isDuration:
		w.condition = fmt.Sprintf("certificate %s %s", k.operator, confdir.Duration(d))
		if days, ok := k.days(k.subject); ok {
			w.args = []string{"-C", days + "," + days}
		}
		return w, true
	case k.is("IP", "==", "!="):
		return k.wantText("ip", "^", "$")
	case k.subject != "BODY":
		return w, false
	case k.path == "":
		return k.wantPage()
	}
	path, ok := jsonPath(k.path)
	if !ok {
		return w, false
	}
	return k.wantField(path)
}

// wantPage returns a condition on the whole body.
func (k condition) wantPage() (w want, ok bool) {
	switch text, isInner := k.inner(); {
	case k.function == "len" && k.value == "0" && k.operator == ">": // It is entries of a list, or else bytes.
		return wantPattern(`^\s*(?:\[\s*\]\s*)?$`, false), true
	case k.function == "len":
		return k.wantNumber("length $")
	case k.function == "has":
		return wantPattern(`\S`, (k.value == "true") == (k.operator == "==")), !k.compares() && (k.value == "true" || k.value == "false")
	case k.compares():
		return k.wantNumber("number body")
	case isInner:
		return wantText(text, k.operator == "=="), true
	}
	return k.wantText("body", `^\s*`, `\s*$`)
}

// wantField returns a condition on a value in JSON.
func (k condition) wantField(path string) (w want, ok bool) {
	_, isPattern := k.argument("pat")
	switch {
	case k.other != "":
		other, ok := jsonPath(k.other)
		return want{condition: fmt.Sprintf("$[?%s && %s && %[1]s %[3]s %[2]s] exists", path, other, k.operator)}, ok
	case k.function == "len":
		return k.wantNumber("length " + path)
	case k.function == "has":
		w.condition = path + " != null" // For Gatus, null is not there.
		if (k.value == "true") != (k.operator == "==") {
			w.condition = "$[?" + path + " && " + path + " != null] absent"
		}
		return w, !k.compares() && (k.value == "true" || k.value == "false")
	case k.compares():
		return k.wantNumber("number " + path) // For Gatus it may be in a text.
	case isPattern:
		return k.wantText(path, "^", "$")
	case k.isStored() && k.operator == "==": // In a filter, a placeholder is both a number and a text.
		return want{condition: "$[?" + path + " == " + k.value + "] exists"}, true
	case k.isStored(): // After !=, it is both anyway.
		return want{condition: path + " != " + k.value}, true
	case k.value == "[]":
		return want{condition: "length " + path + " " + k.operator + " 0"}, true
	}
	return wantValue(path, k.operator == "==", k.values()...), len(k.values()) > 0 && !strings.HasPrefix(k.value, "[") && !strings.HasPrefix(k.value, "{\"")
}

// wantNumber returns a comparison with a number.
func (k condition) wantNumber(subject string) (w want, ok bool) {
	values := k.values()
	w.condition = subject + " " + k.operator + " " + k.value
	if _, several := k.argument("any"); several {
		w.condition = subject + map[string]string{"==": " in [", "!=": " not in ["}[k.operator] + strings.Join(values, ", ") + "]"
		ok = k.compares()
	}
	return w, !ok && len(values) > 0 && !slices.ContainsFunc(values, func(v string) bool { return !isNumber(v) })
}

// wantText returns a comparison with texts or a pattern. The pattern has to match from begin to end.
func (k condition) wantText(subject, begin, end string) (w want, ok bool) {
	not := map[string]string{"!=": " not"}[k.operator]
	if _, isPattern := k.argument("pat"); isPattern {
		expression, ok := k.expression()
		expression = "(?s)" + begin + expression + end
		if subject == "body" {
			return wantPattern(expression, not == ""), ok
		}
		return want{condition: subject + not + " matches " + quoteText(expression)}, ok
	}
	var values []string
	for _, v := range k.values() {
		values = append(values, quoteJSON(v))
	}
	if len(values) == 1 {
		return want{condition: subject + " " + k.operator + " " + values[0]}, true
	}
	return want{condition: subject + not + " in [" + strings.Join(values, ", ") + "]"}, len(values) > 0
}

// statuses are the status codes that are not good.
type statuses [600]bool

// restrict applies a condition about the status. It reports whether it is one.
func (bad *statuses) restrict(k condition) bool {
	if k.subject != "STATUS" || k.function != "" || k.path != "" {
		return false
	}
	equal := func(status int) bool { return slices.Contains(k.values(), strconv.Itoa(status)) }
	if expression, ok := k.expression(); ok {
		matches := regexp.MustCompile("^" + expression + "$")
		equal = func(status int) bool { return matches.MatchString(strconv.Itoa(status)) }
	} else if len(k.value) > 1000 || slices.ContainsFunc(k.values(), func(v string) bool { return !isNumber(v) }) {
		return false
	}
	n, err := strconv.Atoi(k.value)
	if err != nil && k.compares() {
		return false
	}
	for i := range bad {
		order := cmp.Compare(i, n)
		switch k.operator {
		case "==", "!=":
			bad[i] = bad[i] || equal(i) != (k.operator == "==")
		default:
			bad[i] = bad[i] || !strings.Contains(k.operator, []string{"<", "=", ">"}[order+1])
		}
	}
	return true
}

// String writes the good status codes, such as 200,204-206.
func (bad *statuses) String() string {
	var parts []string
	for i := 100; i < len(bad); i++ {
		if bad[i] {
			continue
		}
		from := i
		for i+1 < len(bad) && !bad[i+1] {
			i++
		}
		if from == i {
			parts = append(parts, strconv.Itoa(i))
		} else {
			parts = append(parts, fmt.Sprintf("%d-%d", from, i))
		}
	}
	return strings.Join(parts, ",")
}
