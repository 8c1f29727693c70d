package events

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// MaxProblems is how many problems one process reports at most.
const MaxProblems = 100

// ProblemUnheard is the kind of the problem that an outage has reached nobody. It is urgent, and stops the outgoing heartbeat of every
// node. But it doesn't make a process unready: a restart wouldn't help.
const ProblemUnheard = "unheard"

// Health is the answer of one dmonitor process to a request on SubjectHealth: its present problems.
type Health struct {
	Node     string    `json:"node"`
	Problems []Problem `json:"problems"` // urgent ones first, then by kind
	// Page is the address at which people open the page, as far as this process knows: commands lack the variables of the service.
	Page string `json:"page,omitempty"`
	// Lacks has "arbiter" and "mailer" if this process doesn't run these services.
	Lacks []string `json:"lacks,omitempty"`
	// Stores says that the bus has stored a write of this process within UncommittedAfter.
	Stores bool `json:"stores,omitempty"`
}

// Problem is something wrong with a dmonitor process itself.
type Problem struct {
	Kind   string    `json:"kind"`             // one lower-case word, the same for all of its kind: "disk", "mail", "config"
	Text   string    `json:"text"`             // what is wrong, with the evidence
	Remedy string    `json:"remedy,omitempty"` // what to do about it
	Since  time.Time `json:"since"`
	Urgent bool      `json:"urgent"` // while it lasts, an outage may go unnoticed or people may not be notified
	// Node has the file that the problem is in, if that isn't the node that reports it.
	Node string `json:"node,omitempty"`
	// Recipient can't be notified from this process: a recipient, or EverybodyByMail.
	Recipient string `json:"recipient,omitempty"`

	// Code says which problem it is, whatever the text: "disk-full". Newer versions add codes.
	Code string `json:"code,omitempty"`
	// Subject is what has the problem, such as a recipient or a file; empty: the node as a whole.
	Subject string `json:"subject,omitempty"`
	// Cause is the evidence, such as a server's reply, without the subject. It is only for comparing problems that have the same code.
	Cause string `json:"cause,omitempty"`
	// Source has the file that the problem is in, if no node's folder has it.
	Source string `json:"source,omitempty"`
	// Check, as HOST/TEST, doesn't run because of this mistake in a file. If several checks don't, it is the first of them.
	Check string `json:"check,omitempty"`
}

// Tidy changes a report so that Validate accepts it: it cleans and cuts text, sorts the problems, and drops those beyond
// MaxProblems, the least urgent first.
func (h *Health) Tidy() {
	h.Problems = neverNull(slices.Clone(h.Problems))
	for i := range h.Problems {
		p := &h.Problems[i]
		p.Text, p.Remedy, p.Since = CleanText(p.Text, MaxReason), CleanText(p.Remedy, MaxReason), stamp(p.Since)
		for _, fact := range []*string{&p.Code, &p.Subject, &p.Cause, &p.Source} {
			*fact = CleanText(*fact, MaxReason)
		}
	}
	slices.SortStableFunc(h.Problems, func(a, b Problem) int {
		if a.Urgent != b.Urgent {
			if a.Urgent {
				return -1
			}
			return 1
		}
		return cmp.Compare(a.Kind, b.Kind)
	})
	h.Problems = h.Problems[:min(len(h.Problems), MaxProblems)]
}

// Validate returns an error if a field breaks the rules.
func (h *Health) Validate() error {
	if err := cmp.Or(ValidateNode(h.Node), validateText("page", h.Page, maxGlob)); err != nil {
		return err
	}
	if len(h.Problems) > MaxProblems {
		return fmt.Errorf("problems: %d of them, at most %d are allowed", len(h.Problems), MaxProblems)
	}
	for _, p := range h.Problems {
		if p.Node != "" {
			if err := ValidateNode(p.Node); err != nil {
				return err
			}
		}
		if err := cmp.Or(
			validateWord("kind of problem", p.Kind, MaxTestLen, false),
			validateText("text", p.Text, MaxReason),
			validateText("remedy", p.Remedy, MaxReason),
			validateTime("since", p.Since),
			validateText("recipient", p.Recipient, MaxReason),
			validateText("code", p.Code, MaxReason),
			validateText("subject", p.Subject, MaxReason),
			validateText("cause", p.Cause, MaxReason),
			validateText("source", p.Source, MaxReason),
		); err != nil {
			return err
		}
	}
	return nil
}
