package v1

import (
	"bytes"
	jsonv1 "encoding/json"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// call is a request that was admitted: the person has the route's role. The handler must still check the person's hosts.
type call struct {
	*http.Request
	who   access.Person
	query url.Values
	body  []byte
}

// readQuery refuses parameters that the route doesn't know: a misspelled filter or dry_run must not go unnoticed.
func (c *call) readQuery(known []string) (err error) {
	if len(c.URL.RawQuery) > mostQuery {
		return fail(http.StatusRequestURITooLong, "the query is too long: at most %d bytes", mostQuery)
	}
	if c.query, err = url.ParseQuery(c.URL.RawQuery); err != nil {
		return fail(http.StatusBadRequest, "the query can't be read: %v", err)
	}
	for _, name := range slices.Sorted(maps.Keys(c.query)) {
		switch {
		case len(known) == 0:
			return fail(http.StatusBadRequest, "unknown parameter %q: this address has none", events.Excerpt(name))
		case !slices.Contains(known, name):
			return fail(http.StatusBadRequest, "unknown parameter %q: want %s", events.Excerpt(name), strings.Join(known, ", "))
		case len(c.query[name]) > 1:
			return fail(http.StatusBadRequest, "the parameter %s is given twice", name)
		}
	}
	return nil
}

// flag returns a parameter that is 1 or true, or else 0, false or absent.
func (c *call) flag(name string) (bool, error) {
	switch value := c.query.Get(name); {
	case value == "1" || value == "true":
		return true, nil
	case value == "0" || value == "false" || !c.query.Has(name):
		return false, nil
	default:
		return false, fail(http.StatusBadRequest, "%s=%s: want 1 or 0", name, events.Excerpt(value))
	}
}

// check returns the check in an address with {host} and {test}.
func (c *call) check() (events.Check, error) {
	check, err := events.ParseCheck(c.PathValue("host") + "/" + c.PathValue("test"))
	if err != nil {
		return check, fail(http.StatusBadRequest, "%v", err)
	}
	return check, nil
}

// decode reads a body that is one JSON object. It refuses unknown fields, and ignores Content-Type, which `curl -d` gets wrong.
func decode[T any](body []byte) (T, error) {
	var v T
	if len(bytes.TrimSpace(body)) == 0 {
		return v, fail(http.StatusBadRequest, "the body is empty: send a JSON object")
	}
	d := jsontext.NewDecoder(bytes.NewReader(body), bodyOptions)
	err := json.UnmarshalDecode(d, &v)
	offset := d.InputOffset()
	if err == nil && len(bytes.TrimSpace(body[offset:])) == 0 {
		return v, nil
	}
	text := notExpected + "more text follows the object"
	if syntax, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
		offset, text = syntax.ByteOffset, notExpected+syntax.Err.Error()
	} else if wrong, ok := errors.AsType[*json.SemanticError](err); ok {
		offset, text = wrong.ByteOffset, wrongValue(wrong)
	}
	f := fail(http.StatusBadRequest, "%s", events.Cut(text, events.MaxReason))
	f.Line = 1 + bytes.Count(body[:min(offset, int64(len(body)))], []byte("\n"))
	return v, f
}

const notExpected = "the body is not the expected JSON: "

// bodyOptions accept what encoding/json does, such as names in any case, but give errors that have their facts in fields.
var bodyOptions = json.JoinOptions(jsonv1.DefaultOptionsV1(), jsonv1.ReportErrorsWithLegacySemantics(false), json.RejectUnknownMembers(true))

// kindNames has the names of JSON's values, by their first character.
var kindNames = map[jsontext.Kind]string{'{': "object", '[': "array", '"': "string", '0': "number", 't': "bool", 'f': "bool"}

// wrongValue says what is wrong with a body that is valid JSON.
func wrongValue(e *json.SemanticError) string {
	field := strings.Join(slices.Collect(e.JSONPointer.Tokens()), ".")
	switch {
	case errors.Is(e, json.ErrUnknownName):
		return notExpected + "unknown field " + strconv.Quote(e.JSONPointer.LastToken())
	case field == "":
		return "the body must be a JSON object"
	case e.Err != nil:
		return notExpected + field + ": " + e.Err.Error()
	}
	return field + ": a JSON " + kindNames[e.JSONKind] + " is wrong here" + wantedShape(e.GoType) + "; see the examples in " + Prefix + "/openapi.yaml"
}

// wantedShape says which JSON value a field takes, after a colon. It is empty for a type that reads its JSON itself.
func wantedShape(t reflect.Type) string {
	switch {
	case reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()):
		return ""
	case t == reflect.TypeFor[map[string]string]():
		return `: want an object of names and values, such as {"team":"db"}`
	case t.Kind() == reflect.Slice:
		return ": want a list in [ ]"
	case t.Kind() == reflect.String:
		return ": want a string in quotes"
	}
	return ""
}

// invalid returns the failure for a wrong value in a JSON body. If the error begins with the name of a field, the failure has its line.
func (c *call) invalid(err error) *failure {
	f := fail(http.StatusUnprocessableEntity, "%v", err)
	name, _, _ := strings.Cut(f.Text, " ")
	if before, _, found := bytes.Cut(c.body, []byte(`"`+strings.TrimSuffix(name, ":")+`"`)); found {
		f.Line = 1 + bytes.Count(before, []byte("\n"))
	}
	return f
}
