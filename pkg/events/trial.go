package events

import (
	"cmp"
	"fmt"
)

// MaxTrialRecipients is how many recipients one Trial may name.
const MaxTrialRecipients = 1000

// Trial is a request for test notifications, on SubjectTrial. Each mailer sends one to every recipient. (In code, a test is that of a
// host.)
type Trial struct {
	By         string   `json:"-"`               // the operator, from the subject
	Recipients []string `json:"recipients"`      // mailers refuse those that aren't configured
	Nodes      []string `json:"nodes,omitempty"` // which nodes send them; none: all
}

// Subject returns the subject on which the request is published.
func (t *Trial) Subject() string { return SubjectTrial + t.By }

// Validate returns an error if a field breaks the rules.
func (t *Trial) Validate() error {
	if n := len(t.Recipients); n == 0 || n > MaxTrialRecipients {
		return fmt.Errorf("%d recipients: want 1 to %d", n, MaxTrialRecipients)
	}
	for _, r := range t.Recipients {
		if err := validateStoredRecipient(r); err != nil {
			return err
		}
	}
	return cmp.Or(ValidateCredential(CredentialOperator, t.By), validateNodes(t.Nodes))
}

// TrialResult is an answer of a mailer to a Trial. The first one comes at once, without a recipient. Then there is one for each recipient,
// in any order.
type TrialResult struct {
	Node      string `json:"node"`
	Recipient string `json:"recipient,omitempty"`
	Elapsed   Millis `json:"elapsed_ms"`
	Failure   string `json:"failure,omitempty"`  // why the recipient didn't get it; empty: delivered
	Remedy    string `json:"remedy,omitempty"`   // what to do about the failure
	Left      int    `json:"left"`               // how many results of this node are still to come
	TooSoon   bool   `json:"too_soon,omitempty"` // it wasn't tried, because the node has just sent this recipient a test
}

// Tidy changes a result so that Validate accepts it: it cleans and cuts text.
func (r *TrialResult) Tidy() {
	r.Failure, r.Remedy, r.Elapsed = CleanText(r.Failure, MaxReason), CleanText(r.Remedy, MaxReason), r.Elapsed.round()
}

// Validate returns an error if a field breaks the rules.
func (r *TrialResult) Validate() error {
	if r.Recipient != "" {
		if err := validateStoredRecipient(r.Recipient); err != nil {
			return err
		}
	}
	if r.Left < 0 || r.Left > MaxTrialRecipients {
		return fmt.Errorf("left %d: want 0 to %d", r.Left, MaxTrialRecipients)
	}
	return cmp.Or(ValidateNode(r.Node), validateElapsed(r.Elapsed), validateText("failure", r.Failure, MaxReason), validateText("remedy", r.Remedy, MaxReason))
}
