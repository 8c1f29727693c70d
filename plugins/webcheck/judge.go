package webcheck

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// maxAhead is how far in the future a recent time may be, because of a wrong clock or a missing time zone.
const maxAhead = 24 * time.Hour

// Answer is what a server answered to a step.
type Answer struct {
	Status  int
	Header  http.Header
	Body    []byte // in UTF-8
	Size    int    // bytes of the body as it came, after decompression
	BodyErr error  // why the body can't be judged
	Took    time.Duration
	IP      string
	Expires time.Time // of the certificate; zero without TLS
	Now     time.Time

	document any
	decoded  bool
	notJSON  error
}

// Finding is what a condition or a capture found. Ask for its texts when the run is over, and all captured values are known.
type Finding struct {
	Holds bool
	Err   error // a limit was reached, so it neither holds nor fails; the words follow the subject

	subject string // the place of the value
	verb    string // "is", or all that there is to say
	values  []any  // what follows the verb
	remark  string
	amount  string // a number and its unit, as performance data
}

// Subject returns the place of the value that decided: $.checks[2].status.
func (f Finding) Subject(v *Values) string { return shorten(v.Hide(f.subject), 2*maxShown) }

// Found returns what follows the subject: is "DOWN".
func (f Finding) Found(v *Values) string {
	switch {
	case f.Err != nil:
		return f.Err.Error()
	case f.values == nil:
		return f.verb
	}
	return f.verb + " " + v.showSome(f.values) + f.remark
}

// Amount returns the value as performance data; empty if it isn't one number, or is private.
func (f Finding) Amount(v *Values) string {
	if len(f.values) == 1 && strings.Contains(v.showSome(f.values), mask) {
		return ""
	}
	return f.amount
}

// WithoutText returns the finding without the texts of the answer.
func (f Finding) WithoutText() Finding {
	f.values = slices.Clone(f.values)
	for i, value := range f.values {
		switch value.(type) {
		case string, []any:
			f.values[i] = words(mask)
		}
	}
	return f
}

// Judge tests the condition. The context ends a search that takes too long.
func (c *Condition) Judge(ctx context.Context, a *Answer, v *Values) Finding {
	matches, f, ok := c.matches(ctx, a)
	switch {
	case !ok:
		return f
	case c.kind == ofCount && !c.path.singular():
		return c.judgeCount(ctx, a, v, len(matches))
	case len(matches) == 0:
		return Finding{Holds: c.op == "absent", subject: c.Subject, verb: c.nothing()}
	}
	var all []any
	for _, m := range matches {
		if f = c.judgeOne(m.value, a, v); !f.Holds {
			if len(matches) > 1 {
				f.amount = ""
			}
			if c.path != nil && !c.path.singular() {
				f.subject = strings.TrimPrefix(string(c.kind)+" ", "$ ") + m.String()
			}
			return f
		}
		all = append(all, f.values...)
	}
	if len(matches) > 1 {
		return Finding{Holds: true, subject: c.Subject, verb: "is", values: all}
	}
	return f
}

func (s *subject) nothing() string {
	switch {
	case s.kind == ofCertificate:
		return "is missing, because the answer came without TLS"
	case s.path != nil && !s.path.singular():
		return "selects nothing"
	}
	return "is missing"
}

// matches returns the values that the subject is about. If it can't tell, it returns false and a finding that says why.
func (s *subject) matches(ctx context.Context, a *Answer) ([]*match, Finding, bool) {
	var value any
	switch {
	case s.onBody() && a.BodyErr != nil:
		return nil, Finding{subject: "the body", Err: a.BodyErr}, false
	case s.path != nil:
		return s.selected(ctx, a)
	case s.header != "" && len(a.Header.Values(s.header)) == 0, s.kind == ofCertificate && a.Expires.IsZero():
		return nil, Finding{}, true
	case s.header != "":
		value = strings.Join(a.Header.Values(s.header), ", ")
	case s.kind == ofBody:
		value = string(a.Body)
	case s.kind == ofIP:
		value = a.IP
	}
	return []*match{{value: value}}, Finding{}, true
}

func (s *subject) selected(ctx context.Context, a *Answer) ([]*match, Finding, bool) {
	if !a.decoded {
		a.document, a.notJSON = decode(a.Body)
		a.decoded = true
	}
	if errors.Is(a.notJSON, errNotJSON) {
		return nil, Finding{subject: s.Subject, verb: "is missing, because the body is not JSON but", values: []any{string(a.Body)}}, false
	}
	if a.notJSON != nil {
		return nil, Finding{subject: s.Subject, Err: a.notJSON}, false
	}
	matches, err := find(ctx, s.path.segments, a.document)
	return matches, Finding{subject: s.Subject, Err: err}, err == nil
}

// judgeCount tests a number of matches. An empty list has none, but a list that is missing has no number.
func (c *Condition) judgeCount(ctx context.Context, a *Answer, v *Values, n int) Finding {
	if n == 0 {
		list, err := find(ctx, c.path.segments[:c.path.fixed], a.document)
		if len(list) == 0 {
			return Finding{subject: c.Subject, verb: "is not known, because the list is missing", Err: err}
		}
		if _, ok := size(list[0].value); !ok {
			return Finding{subject: c.Subject, verb: "is not known, because " + list[0].String() + " is", values: []any{list[0].value}}
		}
	}
	return c.counted(n, v)
}

func (c *Condition) counted(n int, v *Values) Finding {
	text := strconv.Itoa(n)
	return Finding{Holds: c.holds(number(n), v), subject: c.Subject, verb: "is", values: []any{words(text)}, amount: text}
}

func (c *Condition) timed(d time.Duration, v *Values) Finding {
	return Finding{
		Holds: c.holds(number(int64(d)), v), subject: c.Subject, verb: "is", values: []any{words(asOperand(d))},
		amount: strconv.FormatFloat(d.Seconds(), 'f', 3, 64) + "s",
	}
}

func size(value any) (int, bool) {
	switch value := value.(type) {
	case []any:
		return len(value), true
	case map[string]any:
		return len(value), true
	}
	return 0, false
}

// judgeOne tests one of the subject's values.
func (c *Condition) judgeOne(value any, a *Answer, v *Values) (f Finding) {
	unfit := func(want string) Finding {
		return Finding{subject: c.Subject, verb: "is not known, because", values: []any{value}, remark: " is not " + want}
	}
	switch c.kind {
	case ofStatus:
		f = c.counted(a.Status, v)
	case ofTime:
		f = c.timed(a.Took, v)
	case ofCertificate:
		f = c.timed(a.Expires.Sub(a.Now), v)
		f.verb = "expires in"
	case ofAge:
		then, ok := parseTime(value)
		switch {
		case !ok:
			return unfit("a time")
		case then.Sub(a.Now) > maxAhead && c.op[0] == '<' && c.holds(number(0), v): // It would count as recent for ever.
			return unfit("in the past")
		}
		return c.timed(a.Now.Sub(then), v)
	case ofCount, ofLength:
		n, ok := size(value)
		if text, isText := value.(string); isText && c.kind == ofLength {
			n, ok = utf8.RuneCountInString(text), true
		} else if c.path == nil {
			n, ok = a.Size, true
		}
		if !ok {
			return unfit("a list")
		}
		return c.counted(n, v)
	case ofPath, ofBody, ofHeader, ofIP:
		return c.judgeValue(value, v)
	}
	f.amount = "" // Every result has these numbers already, or has no use for them.
	return f
}

func (c *Condition) judgeValue(value any, v *Values) Finding {
	if c.kind == ofBody && c.op != "contains" && c.op != "matches" {
		value = strings.TrimSpace(fmt.Sprint(value)) // Most servers end it with a line break.
	}
	f := Finding{Holds: c.holds(value, v), subject: c.Subject, verb: "is", values: []any{value}}
	switch n, isNumber := value.(json.Number); {
	case isNumber && len(n) <= maxShown:
		f.amount = string(n)
	case strings.EqualFold(c.header, "Set-Cookie"): // It may be a session.
		f.values = []any{words("set")}
	case c.kind == ofBody && c.not && c.op != "in" && !f.Holds: // The start of a page says nothing about what was found in it.
		f.verb, f.values = "has "+shorten(c.operand, maxShown), nil
		if c.pattern != nil {
			f.verb = "has a match"
		}
	}
	if _, isText := value.(string); isText && !f.Holds && c.kind == ofPath && len(c.wants) > 0 {
		if _, wantsNumber := c.wants[0].value.(json.Number); wantsNumber {
			f.remark = ", a text"
		}
	}
	return f
}

// holds applies the operator. A value of a type that the operator isn't for fails, also after "not".
func (c *Condition) holds(value any, v *Values) bool {
	is := func(w want) bool {
		if n, ok := value.(json.Number); ok && w.upTo != "" {
			from, _ := w.value.(json.Number)
			return compare(from, n) <= 0 && compare(n, w.upTo) <= 0
		}
		return equal(value, w.resolve(v))
	}
	text, isText := value.(string)
	if (c.op == "!=" || c.op == "in") && !slices.ContainsFunc(c.wants, func(w want) bool { return sameShape(value, w.resolve(v)) }) {
		return false
	}
	switch c.op {
	case "exists", "absent":
		return c.op == "exists"
	case "==", "in":
		return slices.ContainsFunc(c.wants, is) != c.not
	case "!=":
		return !is(c.wants[0])
	case "matches":
		return isText && c.pattern.MatchString(text) != c.not
	case "contains":
		wanted := c.wants[0].resolve(v)
		if list, ok := value.([]any); ok {
			return slices.ContainsFunc(list, func(item any) bool { return equal(item, wanted) }) != c.not
		}
		piece, ok := wanted.(string)
		return isText && ok && strings.Contains(text, piece) != c.not
	}
	n, ok := value.(json.Number)
	limit, ok2 := c.wants[0].resolve(v).(json.Number)
	if !ok || !ok2 {
		return false
	}
	order := compare(n, limit)
	return order < 0 && c.op[0] == '<' || order > 0 && c.op[0] == '>' || order == 0 && len(c.op) == 2
}

// sameShape reports whether it makes sense to compare a value with what is wanted. A list or an object never equals "DOWN", whatever it has.
func sameShape(value, wanted any) bool {
	_, many := size(value)
	_, wantsMany := size(wanted)
	return !many || wantsMany || wanted == nil
}

func (w want) resolve(v *Values) any {
	switch {
	case w.bare && w.text[0].private():
		return v.private[w.text[0].name]
	case w.text != nil:
		return w.text.fill(v, asItIs)
	}
	return w.value
}

// parseTime parses a time as servers write it. Without a zone it is UTC.
func parseTime(value any) (time.Time, bool) {
	const millisFrom, millisTo = 1e11, 1e14 // as seconds that would be after the year 5000
	switch value := value.(type) {
	case json.Number:
		n, err := value.Float64()
		if n < millisFrom {
			n *= 1000
		}
		return time.UnixMilli(int64(n)), err == nil && n >= 0 && n < millisTo
	case string:
		for _, layout := range []string{time.RFC3339, "2006-01-02T15:04:05Z0700", "2006-01-02T15:04:05", time.DateOnly} {
			if t, err := time.Parse(layout, strings.Replace(value, " ", "T", 1)); err == nil {
				return t, true
			}
		}
		t, err := http.ParseTime(value)
		return t, err == nil
	}
	return time.Time{}, false
}

// asOperand writes a duration as conditions do, so that it can be copied into one.
func asOperand(d time.Duration) string {
	const day = 24 * time.Hour
	switch size := d.Abs(); {
	case size >= 2*day:
		return strconv.FormatFloat(float64(d)/float64(day), 'f', 1, 64) + "d"
	case size >= time.Minute:
		return d.Round(time.Second).String()
	case size >= 10*time.Millisecond:
		return d.Round(time.Millisecond).String()
	}
	return strconv.FormatFloat(float64(d)/float64(time.Millisecond), 'f', 1, 64) + "ms"
}
