package inbound

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"time"
)

// text is any JSON value as people would read it.
type text string

// UnmarshalJSON implements json.Unmarshaler.
func (t *text) UnmarshalJSON(data []byte) error {
	if data[0] == '"' || data[0] == 'n' {
		return json.Unmarshal(data, (*string)(t))
	}
	var b bytes.Buffer
	err := json.Compact(&b, data)
	*t = text(b.String())
	return err
}

// time returns the zero time unless the text is a time that can be stored. Go's zero time means "none" to senders, too.
func (t text) time() time.Time {
	at, err := time.Parse(time.RFC3339, string(t))
	if at = at.UTC(); err != nil || at.Year() < 1971 || at.Year() > 2200 {
		return time.Time{}
	}
	return at
}

// mostFields is how many labels, details or tags of one alert are read.
const mostFields = 256

// fields are labels or details. Another value than an object is the field "details".
type fields map[string]string

// UnmarshalJSON implements json.Unmarshaler.
func (f *fields) UnmarshalJSON(data []byte) (err error) {
	*f = fields{}
	d := json.NewDecoder(bytes.NewReader(data))
	next := func() string {
		var t text
		err = errors.Join(err, d.Decode(&t))
		return string(t)
	}
	if data[0] != '{' {
		if all := next(); all != "" && all != "[]" { // PHP and Lua write an empty object as a list.
			(*f)["details"] = all
		}
		return err
	}
	for _, err = d.Token(); err == nil && d.More() && len(*f) < mostFields; {
		token, _ := d.Token() // The next step fails, too.
		name, _ := token.(string)
		(*f)[name] = next()
	}
	return err
}

// each calls do for the entries of a JSON list, as long as it returns true. Anything but a list has no entries.
func each(list json.RawMessage, do func(entry json.RawMessage) bool) {
	d := json.NewDecoder(bytes.NewReader(list))
	for opening, _ := d.Token(); opening == json.Delim('[') && d.More(); {
		var entry json.RawMessage
		if d.Decode(&entry) != nil || !do(entry) {
			return
		}
	}
}

// decode reads a JSON object whose fields accept every value. Its error quotes nothing of the body.
func decode[T any](body []byte) (object T, _ error) {
	body = bytes.TrimPrefix(body, []byte("\ufeff")) // PowerShell writes it.
	var syntax *json.SyntaxError
	switch err := json.Unmarshal(body, &object); {
	case errors.As(err, &syntax):
		return object, fmt.Errorf("the body is not JSON: a mistake at byte %d", syntax.Offset)
	case err != nil:
		return object, errors.New("the body has another form than this address takes")
	}
	return object, nil
}
