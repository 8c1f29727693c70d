package editor

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/publish"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Options of an Editor. Only Bus is needed.
type Options struct {
	Bus      *bus.Bus
	Node     string
	Config   string // the folder that may have editors.yaml
	Defaults confdir.Defaults
	BeatsURL func() string // where jobs reach this node
	Now      func() time.Time
	Problems problem.Reporter
	Metrics  prometheus.Registerer

	Registries string // the URL of the list of domain registries; empty: IANA's
}

// Editor is the way to the stored checks.
type Editor struct {
	o         Options
	store     *store.Checks
	publisher *publish.Publisher
	trying    chan struct{} // one token for each try that is under way
}

// Of returns the editor that the parts of a process share. The process runs it.
func Of(p *proc.Process) *Editor {
	return proc.Shared(p, "stored checks", func() *Editor {
		env := p.FollowEnv()
		beats := func() string { base, _ := env().BeatsURL(); return base }
		e := New(Options{
			Bus: p.Bus, Node: p.Env.Node, Config: p.Env.Config, Defaults: p.Env.Defaults(), Now: p.Clock.Now, Problems: p.Problems,
			Metrics: p.Metrics, BeatsURL: beats,
		})
		p.Problems.Note(e.publisher.PausedNote)
		return e
	})
}

// New returns an Editor. It works without Run, but then nothing repairs a failed publication.
func New(o Options) *Editor {
	if o.BeatsURL == nil {
		o.BeatsURL = func() string { return "" }
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	publisher := publish.New(publish.Options{Bus: o.Bus, Now: o.Now, Defaults: o.Defaults, Problems: o.Problems, Metrics: o.Metrics})
	return &Editor{o: o, store: publisher.Checks(), publisher: publisher, trying: make(chan struct{}, triesAtOnce)}
}

// Publisher returns what puts the editor's changes in force. A process has only one, so its other desks use it, too.
func (e *Editor) Publisher() *publish.Publisher { return e.publisher }

// Run runs the editor's Publisher. It returns nil when ctx ends.
func (e *Editor) Run(ctx context.Context) error { return e.publisher.Run(ctx) }

// Request names the check to change.
type Request struct {
	Who    access.Person
	Check  events.Check
	Match  string  // the revisions of which the check must have one, with blanks between them, or Any, or None; empty: no condition
	Unless string  // the revisions that it must not have
	Paused *bool   // for Put; nil: it stays as it is
	Group  *string // for Put: the group that the check's host moves to, or "" for none; nil: it stays as it is
	DryRun bool    // do everything but store
}

// Special values of Request.Match.
const (
	Any  = "*" // the check must exist
	None = "-" // it must not exist
)

// Outcome is a check after a change.
type Outcome struct {
	store.Check
	Action string   // added, changed, paused, resumed or removed; empty: nothing had to change
	Groups []string // if the check has got another group: what becomes of its host's other groups
}

// Get returns a stored check. If a file defines it instead, FileIn finds that file in the refusal.
func (e *Editor) Get(ctx context.Context, who access.Person, name events.Check) (store.Check, error) {
	if err := who.May(access.Editor, name.Host); err != nil {
		return store.Check{}, err
	}
	cat, err := e.o.Bus.Catalog(ctx)
	if err != nil {
		return store.Check{}, err
	}
	if file := fileOf(cat, name); file != nil {
		return store.Check{}, file.refusal()
	}
	c, err := e.store.Get(ctx, name)
	if err == nil && !c.Exists() {
		err = missing(cat, name)
	}
	return c, err
}

// List returns the stored checks, sorted.
func (e *Editor) List(ctx context.Context) ([]store.Check, error) {
	all, err := e.store.All(ctx)
	return slices.DeleteFunc(slices.Clone(all), func(c store.Check) bool { return !c.Exists() }), err
}

// Put adds a check, or replaces its text. It stays paused, and in its group, unless the request says otherwise.
func (e *Editor) Put(ctx context.Context, r Request, text string) (Outcome, error) {
	return e.one(ctx, r, func(b *batch) edit { return b.put(r, &text) })
}

// Pause stops a check from running, or lets it run again. The outage of a paused check ends with a removed event that says so.
func (e *Editor) Pause(ctx context.Context, r Request, paused bool) (Outcome, error) {
	r.Paused = &paused
	return e.one(ctx, r, func(b *batch) edit { return b.put(r, nil) })
}

// Delete removes a stored check, also one that a file has replaced.
func (e *Editor) Delete(ctx context.Context, r Request) (Outcome, error) {
	return e.one(ctx, r, func(b *batch) edit { return b.remove })
}

// one makes a single change, and publishes it.
func (e *Editor) one(ctx context.Context, r Request, editOf func(*batch) edit) (Outcome, error) {
	if err := r.Who.May(access.Editor, r.Check.Host); err != nil {
		return Outcome{}, err
	}
	b, err := e.begin(ctx)
	if err != nil {
		return Outcome{}, err
	}
	defer b.publish(ctx)
	done, err := b.change(ctx, r, editOf(b))
	if err != nil {
		return done, err
	}
	return done, b.moveHosts(ctx, r.Who)
}

// put returns the edit that gives a check what the request says, and a text unless that is nil.
func (b *batch) put(r Request, text *string) edit {
	return func(c *store.Check) (action, detail string, err error) {
		onlyGroup := text == nil && r.Paused == nil // A stored copy keeps its host in a group while a file replaces it.
		if file := fileOf(b.cat, r.Check); file != nil && !onlyGroup {
			return "", "", file.refusal()
		}
		if text != nil {
			action, detail, err = b.write(c, *text)
		} else if !c.Exists() {
			err = missing(b.cat, r.Check)
		}
		if err != nil {
			return "", "", err
		}
		joined, err := join(c, r)
		if err != nil {
			return "", "", err
		}
		if joined != "" {
			action = cmp.Or(action, "changed")
			detail = strings.Trim(detail+", "+joined, ", ")
		}
		if r.Paused == nil {
			return action, detail, nil
		}
		paused := b.pause(c, r.Who, *r.Paused)
		if action == "" {
			return paused, "", nil
		}
		return action, strings.Trim(detail+", "+paused, ", "), nil
	}
}

// write gives a check its text.
func (b *batch) write(c *store.Check, text string) (action, detail string, err error) {
	if !c.Exists() {
		c.Definition.Host = spelledHost(b.cat, c.Definition.Host)
	}
	parsed, err := b.vet(c.Definition.Check, text)
	if err != nil {
		return "", "", err
	}
	room, err := b.room()
	if err == nil {
		err = room.take(parsed, text)
	}
	switch {
	case err != nil:
		return "", "", err
	case !c.Exists():
		action = "added"
	case c.Text != text || !c.Definition.Equal(&parsed.Definition):
		action = "changed"
		detail = differences(c.Definition, parsed.Definition)
	}
	c.Text = text
	c.Definition = parsed.Definition
	c.Deleted = false
	return action, detail, nil
}

// pause pauses or resumes a check, and returns that action; none if nothing had to change.
func (e *Editor) pause(c *store.Check, who access.Person, paused bool) (action string) {
	switch {
	case paused == (c.Pause != nil):
		return ""
	case paused:
		c.Pause = &events.Pause{Check: c.Definition.Check, By: who.Name, Since: e.o.Now().UTC().Truncate(time.Second)}
		return "paused"
	}
	c.Pause = nil
	return "resumed"
}

// remove is the edit that deletes a check.
func (b *batch) remove(c *store.Check) (action, detail string, err error) {
	if !c.Exists() {
		return "", "", missing(b.cat, c.Definition.Check)
	}
	if file := fileOf(b.cat, c.Definition.Check); file != nil {
		detail = "only the stored copy; " + file.Path + " on " + file.Node + " stays in force"
	}
	c.Deleted = true
	return "removed", detail, nil
}

// Matches returns nil if a check meets the request's conditions.
func (r Request) Matches(c store.Check) error {
	among := func(revisions string) bool {
		return c.Exists() && (revisions == Any || slices.Contains(strings.Fields(revisions), c.Revision))
	}
	switch {
	case among(r.Unless) && r.Unless != Any:
		return refusal.Newf(refusal.Outdated, "%s still has the revision %s", r.Check, c.Revision)
	case among(r.Unless), r.Match == None && c.Exists():
		return refusal.Newf(refusal.Outdated, "%s exists already; choose another name, or edit that check", r.Check)
	case r.Match == "", r.Match == None, among(r.Match):
		return nil
	case !c.Exists():
		return refusal.Newf(refusal.Outdated, "%s doesn't exist any more", r.Check)
	}
	return refusal.Newf(refusal.Outdated, "%s changed %s at %s, after you read it; read it again", c.By, r.Check, c.Changed.UTC().Format("2006-01-02 15:04:05 MST"))
}

// differences names the settings that differ. It has no arguments, which may be secret.
func differences(a, b events.Definition) string {
	var all []string
	if a.Plugin != b.Plugin || !slices.Equal(a.Args, b.Args) {
		all = append(all, "what is tested")
	}
	for _, s := range setting.All {
		switch {
		case !s.Differs(&a, &b):
		case s.Key == "interval", s.Key == "timeout":
			all = append(all, s.Key+" "+s.Plain(&b))
		default:
			all = append(all, s.Key)
		}
	}
	return strings.Join(all, ", ")
}
