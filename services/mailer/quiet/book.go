package quiet

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/internal/rules/server"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Book holds the outages, remarks, silences and configuration that one mailer knows. They may arrive in any order, and more
// than once. It is not safe for concurrent use.
type Book struct {
	by         string        // the author of the remarks
	flaps      int           // so many outages within FlapsWithin count as flapping; 0: none do
	none       events.Remark // stands for each remark that an outage doesn't have: most have none
	catalog    events.Catalog
	configured map[string][]events.Check       // by host: a cache of ChecksOf
	parents    map[string][]events.Check       // by host: a cache of parentsOf
	witnesses  map[string][]events.Check       // by host: a cache of witnessesOf
	audiences  map[events.Check]cover.Audience // a cache of audienceOf
	silences   map[string]events.Silence
	added      map[events.Check]time.Time          // when a check was added to the configuration
	checks     map[events.Check]map[string]*outage // by id
	hosts      map[string][]events.Check           // the checks with outages, by host
	servers    server.Index                        // the address of each check's latest outage
	blind      blindness
	former     cover.Former
}

// outage is one outage of a check.
type outage struct {
	id             string
	opened, closed time.Time  // zero: not yet, or not known
	removed        bool       // closed is when it ended because its check was removed
	address        netip.Addr // the first one that took no connections when it began; zero: it has failed in another way
	steps          map[events.RemarkKind]int
	withheld       *events.Remark // the last remark on why people are not notified that it is down
	notified       time.Time      // when people were notified that it is down, or this mailer decided to do so
	reminder       *events.Remark // the last reminder
	flap           *events.Remark // the last notification that it is flapping
	acknowledge    *events.Remark // the last acknowledgement
	undoing        *events.Remark // the last remark that undid one; if it has Ends, that one had ended by itself
	steady         *events.Remark // that the flapping has ended of which people were notified with this outage
	reminded       time.Time      // when they were last reminded
	flapped        time.Time      // when they were last notified that it is flapping
	endWithheld    bool           // people are not notified that it is up
	flapping       bool           // a remark about it mentions flapping

	latest  bool                              // the log has no later outage of its check
	guessed bool                              // it may have begun long before opened
	dates   map[events.RemarkKind]moment.Date // of the last remark of each kind
}

// New makes an empty book for the mailer on a node. flaps outages within FlapsWithin count as flapping; 0: none do.
func New(node string, flaps int) *Book {
	return &Book{
		by: node, flaps: flaps, parents: map[string][]events.Check{}, audiences: map[events.Check]cover.Audience{}, silences: map[string]events.Silence{},
		added: map[events.Check]time.Time{}, checks: map[events.Check]map[string]*outage{}, hosts: map[string][]events.Check{},
		witnesses: map[string][]events.Check{}, former: cover.Former{},
	}
}

// Catalog replaces the configuration.
func (b *Book) Catalog(c events.Catalog, now time.Time) {
	for check := range c.Checks {
		if _, known := b.catalog.Checks[check]; !known && b.catalog.Checks != nil { // At the start nothing is new.
			b.added[check] = now
		}
	}
	maps.DeleteFunc(b.added, func(check events.Check, _ time.Time) bool { _, ok := c.Checks[check]; return !ok })
	b.former.Note(&b.catalog, &c, now)
	b.catalog = c
	b.configured = nil
	clear(b.parents)
	clear(b.witnesses)
	clear(b.audiences)
}

// Silence adds or replaces a silence. A silence can only get shorter, when it is removed: one that lasts longer is from an
// older copy. It reports whether that is news.
func (b *Book) Silence(s events.Silence, now time.Time) bool {
	old, known := b.silences[s.ID]
	if known && !s.Until.Before(old.Until) || !known && now.Sub(s.Until) > KeepFor {
		return false
	}
	b.silences[s.ID] = s
	return true
}

// Outage adds a committed event.
func (b *Book) Outage(o events.Outage) { b.event(o) }

func (b *Book) event(o events.Outage) *outage {
	x := b.outage(o.Check, o.Outage)
	x.opened = o.Opened
	if o.Event.Ends() && !x.removed {
		x.closed, x.removed = o.Time, o.Event == events.Removed
	}
	if dead := server.Dead(&o); o.Event == events.Opened && len(dead) > 0 {
		x.address = dead[0]
	}
	b.noteServer(o.Check)
	return x
}

func (b *Book) outage(c events.Check, id string) *outage {
	if b.checks[c] == nil {
		b.checks[c], b.hosts[c.Host] = map[string]*outage{}, append(b.hosts[c.Host], c)
	}
	x := b.checks[c][id]
	if x == nil {
		none := &b.none
		x = &outage{id: id, withheld: none, reminder: none, flap: none, acknowledge: none, undoing: none, steady: none}
		b.checks[c][id] = x
	}
	return x
}

// Remark adds a remark about an outage, and reports whether it is new.
func (b *Book) Remark(r events.Remark) bool {
	x := b.outage(r.Check, r.Outage)
	if !x.isNews(&r) {
		return false
	}
	if x.steps == nil {
		x.steps = map[events.RemarkKind]int{}
	}
	x.steps[r.Kind] = max(x.steps[r.Kind], r.Step)
	x.flapping = x.flapping || r.Kind == events.Flapping || r.Cause == events.ByFlapping
	switch r.Kind {
	case events.Suppressed:
		if r.Event == events.Closed {
			x.endWithheld = true
		} else {
			x.withheld = &r
		}
	case events.Reminded:
		x.reminded, x.reminder = moment.Later(x.reminded, r.Time), &r
	case events.Flapping:
		x.flapped, x.flap = moment.Later(x.flapped, r.Time), &r
	case events.Steady:
		x.steady = &r
	case events.Acknowledged:
		x.acknowledge = &r
	case events.Unacknowledged:
		x.undoing = &r
	}
	return true
}

// isNews reports whether a remark says something that the outage doesn't have yet. Of each kind, the remark with the highest step counts.
func (x *outage) isNews(r *events.Remark) bool {
	if r.Step > x.steps[r.Kind] {
		return true
	}
	if r.Kind != events.Suppressed {
		return false
	}
	// The remarks that suppress the beginning and the end share their steps. If they arrive out of order, each still counts.
	if r.Event == events.Closed {
		return !x.endWithheld
	}
	return x.withheld.ID == ""
}

// Notified records that somebody has the usual notice that an outage began. Another mailer may have queued it before something covered the
// check.
func (b *Book) Notified(c events.Check, outage string, at time.Time) {
	if x := b.outage(c, outage); x.notified.IsZero() {
		x.notified = at
	}
}

// last returns the latest outage of a check; nil if none is known.
func (b *Book) last(c events.Check) (x *outage) {
	for _, o := range b.checks[c] {
		if o.latest && !o.opened.IsZero() {
			return o
		}
		if !o.opened.IsZero() && (x == nil || o.after(x)) {
			x = o
		}
	}
	return x
}

// skew is by how much the clocks of arbiters may differ.
const skew = time.Minute

// after reports whether an outage was opened after another one of its check. If both seem to have opened at the same time, the
// open one is the later: only one can be open.
func (x *outage) after(o *outage) bool {
	if x.closed.IsZero() != o.closed.IsZero() && x.opened.Sub(o.opened).Abs() < skew {
		return x.closed.IsZero()
	}
	return x.opened.After(o.opened)
}

// Down reports whether an outage of the check is open.
func (b *Book) Down(c events.Check) bool {
	x := b.last(c)
	return x != nil && x.closed.IsZero()
}

// DownSince returns when the open outage of the check began; zero if there is none, or if that isn't known.
func (b *Book) DownSince(c events.Check) time.Time {
	if !b.Down(c) {
		return time.Time{}
	}
	return b.last(c).opened
}

// checkedBy returns when a new check has surely run since it was added to the configuration. Until then an outage from before
// may have ended.
func (b *Book) checkedBy(c events.Check) time.Time {
	def := b.catalog.Checks[c]
	return b.added[c].Add(def.Interval.Duration() + def.Timeout.Duration() + ParentTimeout)
}

// changed returns when a check last went down or up. Outages that were too short for its `for` don't count.
func (b *Book) changed(c events.Check) (at time.Time) {
	due := b.dueTimes(c)
	for _, o := range b.checks[c] {
		if o.wasBrief(due[o]) {
			continue
		}
		at = moment.Later(at, moment.Later(o.opened, o.closed))
	}
	return at
}

// acknowledged reports whether somebody has acknowledged the outage, and nobody has undone that since; see events.AcknowledgedBy.
func (x *outage) acknowledged() bool {
	return x.steps[events.Acknowledged] > x.steps[events.Unacknowledged]
}

// informed returns when people were last notified that it is down; zero: they were not.
func (x *outage) informed() time.Time {
	at := cmp.Or(moment.Later(x.reminded, x.flapped), x.notified)
	if at.IsZero() && x.withheld.ID == "" {
		return x.opened
	}
	return at
}

// Forget drops the outages of a check to which nothing has happened for KeepFor. Call it now and then. It keeps the outage that is open. It
// also keeps those with which people were notified that the check is flapping, until their episode has been over for KeepFor.
func (b *Book) Forget(c events.Check, now time.Time) {
	longAgo := now.Add(-KeepFor)
	outages := b.checks[c]
	keep := map[string]bool{} // by id
	if last := b.last(c); last != nil && last.closed.IsZero() {
		keep[last.id] = true
	}
	for _, e := range b.episodes(c) {
		if e.overBy(longAgo, outages) {
			continue
		}
		for _, id := range e.Flapped {
			keep[id] = true
		}
	}
	maps.DeleteFunc(outages, func(id string, x *outage) bool { return !keep[id] && x.lastActivity().Before(longAgo) })
	b.noteServer(c)
	if b.Knows(c) && len(outages) == 0 {
		b.dropCheck(c)
	}
}

// overBy reports whether the episode had ended by a given time. outages are those of its check, by id.
func (e *Episode) overBy(at time.Time, outages map[string]*outage) bool {
	if e.Steady != nil {
		return !e.Steady.Time.After(at)
	}
	last := outages[e.Last]
	if last == nil || last.closed.IsZero() {
		return false // The check is still flapping, or still down.
	}
	return !last.closed.After(at)
}

// lastActivity returns when the outage last began, ended, was suppressed or acknowledged, or people were notified of it.
func (x *outage) lastActivity() time.Time {
	times := []time.Time{x.opened, x.closed, x.notified, x.withheld.Time, x.reminded, x.flapped, x.acknowledge.Time}
	return slices.MaxFunc(times, time.Time.Compare)
}

// dropCheck removes a check that has no outage left, and its host if it was the last one there.
func (b *Book) dropCheck(c events.Check) {
	delete(b.checks, c)
	b.hosts[c.Host] = slices.DeleteFunc(b.hosts[c.Host], func(o events.Check) bool { return o == c })
	if len(b.hosts[c.Host]) == 0 {
		delete(b.hosts, c.Host)
	}
}

// Knows reports whether the book has anything about a check.
func (b *Book) Knows(c events.Check) bool { return b.checks[c] != nil }

// ForgetSilences drops the silences that ended long ago. Call it now and then.
func (b *Book) ForgetSilences(now time.Time) {
	maps.DeleteFunc(b.silences, func(_ string, s events.Silence) bool { return now.Sub(s.Until) > KeepFor })
}
