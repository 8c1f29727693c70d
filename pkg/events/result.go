package events

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"time"
)

// Limits of a result. A prober cuts the output of a plugin to them.
const (
	MaxOutput = 8 << 10 // bytes of a plugin's standard output
	MaxPerf   = 64      // perfdata entries
)

// Result is the result of one run of a check on one node.
type Result struct {
	V        int    `json:"v"`
	ID       string `json:"id"`                 // id of the job, or ConfirmedID for a confirmation
	Confirms string `json:"confirms,omitempty"` // id of the confirmation it answers
	Node     string `json:"node"`
	Site     string `json:"site"`
	Check
	Status  Status    `json:"status"`
	Output  string    `json:"output"`           // first line, without perfdata; or why the plugin couldn't be run
	Detail  string    `json:"detail,omitempty"` // further lines, and standard error
	Perf    []Perf    `json:"perf,omitempty"`
	Due     time.Time `json:"due,omitzero"` // when the job was due; zero for a confirmation
	Started time.Time `json:"started"`      // by the node's clock
	Elapsed Millis    `json:"elapsed_ms"`

	Response Millis `json:"response_ms,omitempty"` // how long the host took, if the plugin measures that itself
	Probe    *Probe `json:"probe,omitempty"`       // only from the included plugins

	// Reply is what a web server said with a failing status: up to 300 characters of its text, or a page's title. Only people who have
	// logged in may see it, so votes don't have it.
	Reply string `json:"reply,omitempty"`

	FailedTries  int    `json:"failed_tries,omitempty"`  // how many tries of this run failed, with the last one of a run that is down
	FailedOutput string `json:"failed_output,omitempty"` // in a run that is up, the output of the latest failed try

	// AwaitsBeat is set for a heartbeat check whose job has never reported. It is up, because nothing is due yet, but nobody knows whether
	// the job works.
	AwaitsBeat bool `json:"awaits_beat,omitempty"`
}

// ConfirmedID returns the id of a node's answer to a confirmation. That answer can cause the next confirmation, so ids grow. An id that
// would be too long is hashed.
func ConfirmedID(confirmation, node string) string {
	if len(confirmation)+1+len(node) > maxID {
		sum := sha256.Sum256([]byte(confirmation))
		confirmation = hex.EncodeToString(sum[:16])
	}
	return confirmation + "~" + node
}

// TryPrefix begins the id of a confirmation that belongs to no round, because a person or a mailer has asked for it.
const TryPrefix = "try-"

// Subject returns the subject on which the result is published.
func (r *Result) Subject() string { return ResultSubject(r.Node, r.Check) }

// Validate returns an error if a field breaks the rules.
func (r *Result) Validate() error {
	if err := validateID("id", r.ID); err != nil {
		return err
	}
	if r.Confirms != "" {
		if err := validateID("confirms", r.Confirms); err != nil {
			return err
		}
	}
	if err := ValidateNode(r.Node); err != nil {
		return err
	}
	if err := ValidateSite(r.Site); err != nil {
		return err
	}
	if err := r.Check.Validate(); err != nil {
		return err
	}
	if err := r.Status.validate(); err != nil {
		return err
	}
	if r.FailedTries < 0 {
		return fmt.Errorf("failed_tries %d: want 0 or more", r.FailedTries)
	}
	return cmp.Or(
		validateText("output", r.Output, maxOutput),
		validateText("detail", r.Detail, maxDetail),
		validateText("reply", r.Reply, maxReply),
		validateText("failed_output", r.FailedOutput, MaxVoteOutput),
		validatePerf(r.Perf),
		validateTime("due", r.Due),
		validateTime("started", r.Started),
		validateElapsed(r.Elapsed),
	)
}

func (r *Result) tidy() {
	r.Output, r.Detail = CleanText(r.Output, maxOutput), CleanText(r.Detail, maxDetail)
	r.Reply = CleanText(r.Reply, maxReply)
	r.FailedOutput = CleanText(r.FailedOutput, MaxVoteOutput)
	r.Perf = tidyPerf(r.Perf)
	r.Due, r.Started, r.Elapsed = stamp(r.Due), stamp(r.Started), r.Elapsed.round()
	r.Response, r.Probe = measured(r.Response), tidyProbe(r.Probe)
}

// CleanText can triple the length: each invalid byte becomes U+FFFD, which has three bytes. Detail also has standard error.
const (
	maxOutput = 3 * MaxOutput
	maxDetail = 6 * MaxOutput
)

// maxReply has room for 300 characters, in bytes.
const maxReply = 1200

func (r *Result) version() *int                 { return &r.V }
func (r *Result) belongsOn(subject string) bool { return subject == r.Subject() }
