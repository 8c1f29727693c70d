package imports

import (
	"regexp"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// literal is a value that JSONata, CEL and dmonitor's conditions all read in the same way.
const literal = `("[^"\\]*"|'[^'\\]*'|-?[0-9]+(?:\.[0-9]+)?|true|false)`

var (
	jsonataPart = pattern.Lazy("^(?:\\.([A-Za-z_][A-Za-z0-9_]*)|\\.`([^`]+)`|\\.\"([^\"\\\\]+)\"|\\.?\\[(-?[0-9]+)\\]|" +
		`\[\s*([A-Za-z_]\w*)\s*(!?=|[<>]=?)\s*` + literal + `\s*\])`)
	jsonataCall       = pattern.Lazy(`^\$(count|number|string|length|lowercase|uppercase)\((.*)\)$`)
	jsonataComparison = pattern.Lazy(`^(.*?[^!<>])\s*(!?=|[<>]=?)\s*` + literal + `$`)
	jsonataTest       = pattern.Lazy(`^\$(?:exists\((.*)\)|contains\((.*?),\s*("[^"\\]*"|'[^'\\]*')\))$`)
)

// opposite has the operator that holds if another one doesn't.
var opposite = map[string]string{"==": "!=", "!=": "==", "<": ">=", ">=": "<", ">": "<=", "<=": ">"}

// ourOperator returns an operator of JSONata as conditions have it.
func ourOperator(operator string) string {
	if operator == "=" {
		return "=="
	}
	return operator
}

// jsonataPath returns a path in JSONata as JSONPath.
func jsonataPath(query string) (path string, ok bool) {
	query, root := strings.CutPrefix(strings.TrimSpace(query), "$")
	if !root && query != "" {
		query = "." + query
	}
	parts := []string{"$"}
	for query != "" {
		m := jsonataPart().FindStringSubmatch(query)
		switch {
		case m == nil:
			return "", false
		case m[4] != "":
			parts = append(parts, "["+m[4]+"]")
		case m[6] == "!=": // In JSONata a field that is missing doesn't differ.
			parts = append(parts, "[?@."+m[5]+" && @."+m[5]+"!="+m[7]+"]")
		case m[5] != "":
			parts = append(parts, "[?@."+m[5]+ourOperator(m[6])+m[7]+"]")
		default:
			parts = append(parts, member(m[1]+m[2]+m[3]))
		}
		query = query[len(m[0]):]
	}
	return strings.Join(parts, ""), true
}

// kumaQuery returns the conditions for a query in JSONata, if that selects, counts or compares values.
func kumaQuery(query, operator, value string) (all []want, ok bool) {
	if query = strings.TrimSpace(query); len(query) > events.MaxArgLen {
		return nil, false
	}
	if w, ok := jsonataValue(query, operator, value); ok {
		return append([]want{w}, notNull(query, operator)...), true
	}
	holds, parts := (value == "true") == (operator == "=="), strings.Split(query, " and ")
	if value != "true" && value != "false" || operator != "==" && operator != "!=" || !holds && len(parts) > 1 {
		return nil, false
	}
	for _, part := range parts {
		w, ok := jsonataTruth(strings.TrimSpace(part), holds)
		if !ok {
			return nil, false
		}
		all = append(all, w)
	}
	return all, true
}

// notNull returns the condition that a field which has to differ from a value isn't null. In Kuma, null always fails.
func notNull(query, operator string) []want {
	if path, ok := jsonataPath(query); ok && operator == "!=" && path != "$" {
		return []want{{condition: path + " != null"}}
	}
	return nil
}

// jsonataTruth returns the condition that an expression is true, or that it is false.
func jsonataTruth(query string, holds bool) (w want, ok bool) {
	if m := jsonataTest().FindStringSubmatch(query); m != nil {
		path, ok := jsonataPath(m[1] + m[2])
		if m[3] == "" {
			return want{condition: path + map[bool]string{true: " exists", false: " absent"}[holds]}, ok
		}
		return want{condition: path + map[bool]string{false: " not"}[holds] + " contains " + m[3]}, ok
	}
	m := jsonataComparison().FindStringSubmatch(query)
	if m == nil {
		return w, false
	}
	operator := ourOperator(m[2])
	if !holds {
		operator = opposite[operator]
	}
	if path, ok := jsonataPath(m[1]); ok { // Here the type counts.
		return want{condition: path + " " + operator + " " + m[3]}, isNumber(m[3]) || operator == "==" || operator == "!="
	}
	if value := m[3]; value[0] == '"' || value[0] == '\'' {
		m[3] = value[1 : len(value)-1]
	}
	return jsonataValue(strings.TrimSpace(m[1]), operator, m[3])
}

// jsonataValue returns the condition on what a query selects, which Kuma compares as a text.
func jsonataValue(query, operator, value string) (w want, ok bool) {
	function := ""
	if m := jsonataCall().FindStringSubmatch(query); m != nil {
		function, query = m[1], m[2]
	}
	path, ok := jsonataPath(query)
	not, equality := map[string]string{"!=": " not"}[operator], operator == "==" || operator == "!="
	switch {
	case !ok:
		return w, false
	case function == "count" || function == "length":
		return want{condition: function + " " + path + " " + operator + " " + value}, isNumber(value) && operator != "contains"
	case function == "lowercase" || function == "uppercase":
		changed := map[bool]string{true: strings.ToLower(value), false: strings.ToUpper(value)}[function == "lowercase"]
		return want{condition: path + not + " matches " + quoteText("(?i)^"+regexp.QuoteMeta(value)+"$")}, equality && changed == value
	case operator == "contains":
		return want{condition: map[bool]string{true: "body", false: path}[path == "$"] + " contains " + quoteJSON(value)}, true
	case path == "$" && equality: // The answer may be plain text.
		return want{condition: "body" + not + " in [" + quoteJSON(value) + ", " + quoteJSON(quoteJSON(value)) + "]"}, true
	case equality && function != "number":
		return wantValue(path, operator == "==", value), true
	}
	return want{condition: "number " + map[bool]string{true: "body", false: path}[path == "$"] + " " + operator + " " + value}, isNumber(value)
}
