package refusal

import (
	"encoding/json"
	"strconv"
	"strings"
)

// Spelling is how a desk writes a refusal on the bus. Released commands expect another one of each desk. A new desk takes the zero value.
type Spelling int

// The spellings.
const (
	ByReason    Spelling = iota // {"why":"not_found","text":"…"}
	WithHyphens                 // {"why":"not-found","text":"…"}
	ByStatus                    // {"Status":404,"Text":"…"}
)

type byReason struct {
	Why      string   `json:"why"`
	Text     string   `json:"text"`
	Warnings []string `json:"warnings,omitempty"`
}

type byStatus struct {
	Status int    `json:"Status"`
	Text   string `json:"Text"`
}

// Encode returns a refusal as JSON.
func (s Spelling) Encode(e *Error) json.RawMessage {
	var data []byte // Strings and numbers can always be encoded.
	switch s {
	case ByReason:
		data, _ = json.Marshal(byReason{string(e.Reason), e.Text, e.Warnings})
	case WithHyphens:
		data, _ = json.Marshal(byReason{strings.ReplaceAll(string(e.Reason), "_", "-"), e.Text, e.Warnings})
	case ByStatus:
		data, _ = json.Marshal(byStatus{e.Reason.Status(), e.Text})
	}
	return data
}

// UnmarshalJSON reads a refusal in any spelling.
func (e *Error) UnmarshalJSON(data []byte) error {
	var read struct {
		byReason
		Status int `json:"Status"`
	}
	if err := json.Unmarshal(data, &read); err != nil {
		return err
	}
	*e = Error{Reason: Reason(strings.ReplaceAll(read.Why, "-", "_")), Text: read.Text, Warnings: read.Warnings}
	if read.Status != 0 {
		e.Reason = reasonOf(read.Status)
	}
	return nil
}

// reasonOf returns the reason that a status stands for in the spelling ByStatus.
func reasonOf(status int) Reason {
	for _, r := range []Reason{Invalid, Forbidden, NotFound, Conflict} {
		if r.Status() == status {
			return r
		}
	}
	return Reason(strconv.Itoa(status)) // of a newer version
}
