package customer

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Stage is how far the work on an incident has got.
type Stage string

// The stages.
const (
	Detected      Stage = "detected" // only dmonitor writes it
	Investigating Stage = "investigating"
	Identified    Stage = "identified"
	Monitoring    Stage = "monitoring"
	Resolved      Stage = "resolved"
)

// Stages lists those that people write.
var Stages = []Stage{Investigating, Identified, Monitoring, Resolved}

// Withdraw is the stage of a Request that withdraws an incident.
const Withdraw Stage = "withdrawn"

// Words returns the stage for operators.
func (s Stage) Words() string { return Entry{Stage: s}.Words() }

// Limits of what people write.
const (
	MaxText    = 4000 // bytes
	MaxTitle   = 150
	maxUpdates = 100 // of one incident
)

// Update is what a person wrote about an incident, as it is stored.
type Update struct {
	ID         string    `json:"id"`
	Incident   string    `json:"incident"`
	Page       string    `json:"page"`
	Opens      bool      `json:"opens,omitempty"`
	Withdraws  bool      `json:"withdraws,omitempty"` // its stage is Resolved
	During     bool      `json:"during,omitempty"`    // the incident was open, so the update doesn't open it again
	Time       time.Time `json:"time"`
	By         string    `json:"by"`
	Stage      Stage     `json:"status"`
	Text       string    `json:"text"`
	Title      string    `json:"title,omitempty"`      // empty: it stays
	Components []string  `json:"components,omitempty"` // those whose state is Impact from now on, unless the measured one is worse
	Impact     State     `json:"impact,omitempty"`
	Corrected  time.Time `json:"corrected,omitzero"`
}

// Validate returns an error if a field breaks the rules.
func (u *Update) Validate() error {
	err := cmp.Or(events.ValidateTest(u.ID), events.ValidateTest(u.Incident), events.ValidatePage(u.Page), validText(u.Text))
	switch {
	case err != nil:
		return err
	case !slices.Contains(Stages, u.Stage):
		return fmt.Errorf("status %q: want investigating, identified, monitoring or resolved", events.Excerpt(string(u.Stage)))
	case !slices.Contains([]State{"", Operational, Partial, Major}, u.Impact):
		return fmt.Errorf("impact %q: want operational, partial or major", events.Excerpt(string(u.Impact)))
	case u.Title != "" || u.Opens:
		return events.ValidateLine("title", u.Title, MaxTitle)
	}
	return nil
}

func validText(s string) error {
	switch {
	case len(s) > MaxText:
		return fmt.Errorf("text: %d bytes, at most %d are allowed", len(s), MaxText)
	case s == "":
		return errors.New("text: write what customers should know")
	case events.CleanText(s, MaxText) != s:
		return errors.New("text: want UTF-8 without control characters")
	}
	return nil
}
