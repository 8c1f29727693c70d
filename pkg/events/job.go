package events

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// Limits of a run. With MaxArgs and MaxArgLen the arguments of a plugin stay far below any kernel's limit.
const (
	MinInterval = 100 * time.Millisecond
	MaxInterval = 24 * time.Hour
	MinTimeout  = 10 * time.Millisecond
	MaxTimeout  = 10 * time.Minute
	MaxArgs     = 64
	MaxArgLen   = 4096
	MaxRetries  = 5
	maxID       = 512
)

// Run defines what a node runs: the plugin check_<Plugin> with Args, or with only the host name if there are no Args.
type Run struct {
	Check
	Plugin  string   `json:"plugin"` // without "check_"; usually the test's name
	Args    []string `json:"args,omitempty"`
	Timeout Millis   `json:"timeout_ms"`
	// Retries is how often a node repeats a failed try before it reports DOWN. If it is nil, the prober chooses the plugin's default.
	Retries *int `json:"retries,omitempty"`
	// Address is that of the host's _host, to which included plugins connect unless Args name a host. Merge sets it.
	Address string `json:"address,omitempty"`
}

// At returns the run for a host with an address, which may be empty. Without Args, the address becomes the plugin's only argument.
func (r Run) At(address string) Run {
	r.Address = address
	if r.Plugin == SecretsPlugin {
		return r.secretsAt(address)
	}
	if len(r.Args) == 0 && address != "" {
		r.Args = []string{address}
	}
	return r
}

func (r Run) validate() error {
	if err := r.Check.Validate(); err != nil {
		return err
	}
	if err := ValidatePlugin(r.Plugin); err != nil {
		return err
	}
	if len(r.Args) > MaxArgs {
		return fmt.Errorf("args: %d of them, at most %d are allowed", len(r.Args), MaxArgs)
	}
	for _, a := range r.Args {
		if err := validateArg(a); err != nil {
			return err
		}
	}
	if err := validateArg(r.Address); err != nil {
		return err
	}
	if r.Retries != nil && (*r.Retries < 0 || *r.Retries > MaxRetries) {
		return fmt.Errorf("retries %d: want 0 to %d", *r.Retries, MaxRetries)
	}
	return inRange("timeout", r.Timeout, MinTimeout, MaxTimeout)
}

func (r *Run) tidy() { r.Args, r.Timeout = omitEmpty(r.Args), r.Timeout.round() }

func validateArg(a string) error {
	if len(a) > MaxArgLen {
		return fmt.Errorf("args: %q: %d bytes, at most %d are allowed", Excerpt(a), len(a), MaxArgLen)
	}
	if !utf8.ValidString(a) {
		return fmt.Errorf("args: %q: not UTF-8", Excerpt(a))
	}
	if strings.IndexByte(a, 0) >= 0 {
		return fmt.Errorf("args: %q: NUL is not allowed", Excerpt(a))
	}
	return nil
}

// Job orders a node to run one check now.
type Job struct {
	V    int    `json:"v"`
	ID   string `json:"id"` // JobID; a prober runs each id once
	Node string `json:"node"`
	Run
	Interval Millis    `json:"interval_ms"` // a job that waited longer is dropped
	Due      time.Time `json:"due"`         // by the scheduler's clock
	// Owner is whose check it is (Definition.Owner); a prober shares its time between owners. It is empty if one folder has all checks.
	Owner string `json:"owner,omitempty"`
	// Hurried says that the pauses between its tries are as short as a confirmation's, because a notification waits for it.
	Hurried bool `json:"hurried,omitempty"`
}

// JobID returns the id of a job. All schedulers use the same id for the same check, node and due time.
func JobID(c Check, node string, due time.Time) string {
	return c.Host + "/" + c.Test + "@" + node + "@" + strconv.FormatInt(due.UnixMilli(), 10)
}

// Subject returns the subject on which the job is published.
func (j *Job) Subject() string { return JobsSubject(j.Node) }

// Validate returns an error if a field breaks the rules.
func (j *Job) Validate() error {
	if err := validateID("id", j.ID); err != nil {
		return err
	}
	if err := ValidateNode(j.Node); err != nil {
		return err
	}
	if err := inRange("interval", j.Interval, MinInterval, MaxInterval); err != nil {
		return err
	}
	if j.Due.IsZero() {
		return fmt.Errorf("due is missing")
	}
	if err := validateTime("due", j.Due); err != nil {
		return err
	}
	return cmp.Or(j.Run.validate(), validateText("owner", j.Owner, maxOwner))
}

func (j *Job) tidy() {
	j.Run.tidy()
	j.Interval, j.Due = j.Interval.round(), stamp(j.Due)
}

func (j *Job) version() *int                 { return &j.V }
func (j *Job) belongsOn(subject string) bool { return subject == j.Subject() }

// Confirmation asks nodes to run a check now, because a node reported that its state changed.
type Confirmation struct {
	V     int      `json:"v"`
	ID    string   `json:"id"`              // id of the result that caused it; the requests of several arbiters have the same id, so a node runs the check once
	Nodes []string `json:"nodes"`           // the nodes that should answer
	Trace bool     `json:"trace,omitempty"` // a node didn't reach the host, so all nodes trace their paths
	Owner string   `json:"owner,omitempty"` // see Job
	Run
}

// Subject returns the subject on which the confirmation is published.
func (c *Confirmation) Subject() string { return ConfirmSubject(c.Check) }

// Validate returns an error if a field breaks the rules.
func (c *Confirmation) Validate() error {
	if err := validateID("id", c.ID); err != nil {
		return err
	}
	if err := validateNodes(c.Nodes); err != nil {
		return err
	}
	return cmp.Or(c.Run.validate(), validateText("owner", c.Owner, maxOwner))
}

func (c *Confirmation) tidy() {
	c.Run.tidy()
	c.Nodes = neverNull(c.Nodes)
}

func (c *Confirmation) version() *int                 { return &c.V }
func (c *Confirmation) belongsOn(subject string) bool { return subject == c.Subject() }

func validateNodes(nodes []string) error {
	if len(nodes) > MaxVotes {
		return fmt.Errorf("nodes: %d of them, at most %d are allowed", len(nodes), MaxVotes)
	}
	for _, n := range nodes {
		if err := ValidateNode(n); err != nil {
			return err
		}
	}
	return nil
}

func inRange(what string, d Millis, low, high time.Duration) error {
	if t := d.Duration(); t < low || t > high {
		return fmt.Errorf("%s %v: want %v to %v", what, t, low, high)
	}
	return nil
}

// validateID returns an error for an id that is empty, too long, or has anything but printable ASCII without spaces.
func validateID(what, id string) error {
	if id == "" {
		return fmt.Errorf("%s is empty", what)
	}
	if len(id) > maxID {
		return fmt.Errorf("%s %q: %d bytes, at most %d are allowed", what, Excerpt(id), len(id), maxID)
	}
	for i := range len(id) {
		if id[i] <= ' ' || id[i] > '~' {
			return fmt.Errorf("%s %q: only printable ASCII without spaces is allowed", what, Excerpt(id))
		}
	}
	return nil
}
