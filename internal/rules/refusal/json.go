package refusal

import (
	"encoding/json"
	"strconv"
	"strings"
)

// UnmarshalJSON reads a refusal as we write it, and in the two other spellings of 1.3: {"why":"not-found"} and {"Status":404}.
func (e *Error) UnmarshalJSON(data []byte) error {
	type fields Error // without this method
	var read struct {
		fields
		Status int `json:"Status"`
	}
	if err := json.Unmarshal(data, &read); err != nil {
		return err
	}
	*e = Error(read.fields)
	e.Reason = Reason(strings.ReplaceAll(string(e.Reason), "-", "_"))
	if read.Status != 0 {
		e.Reason = reasonOf(read.Status)
	}
	return nil
}

// reasonOf returns the reason that 1.3 means by a status.
func reasonOf(status int) Reason {
	for _, r := range []Reason{Invalid, Forbidden, NotFound, Conflict} {
		if r.Status() == status {
			return r
		}
	}
	return Reason(strconv.Itoa(status))
}
