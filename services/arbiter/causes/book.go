// Package causes keeps track of where the failing checks break; internal/rules/cause has the rules. It fills in the opened event from what is
// known then, and stores what turns up later. It changes no vote and delays no event. While nothing fails, it has no state and does nothing.
//
// Every arbiter that judges results keeps a Book, and any of them may write. One writes only if what it knows has changed, and only after it
// has read the record, so two that disagree don't take turns for ever.
package causes

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

const (
	// maxTraced is how many checks have traces in memory. A trace takes 1 KB or so.
	maxTraced = 2048
	// traceAge is the longest time from the start of a trace to its arrival. If it seems longer, the node's clock is wrong.
	traceAge = 30 * time.Second
	// maxEnded is how long the queue may be for an outage that has ended to keep its place.
	maxEnded = 10_000
	// works is the symptom of a node that has reported UP since the failure began.
	works = "up"
)

// Book has the checks that fail. Only the goroutine that owns the round.State may call its methods, except for Run.
type Book struct {
	state *round.State
	// files has each check that some node sees fail, or that has an outage. It is nil while there is none, and never has a file that has ended.
	files map[events.Check]*file
	// crowds has only checks that are in files.
	crowds cause.Crowds
	// swept is when Sweep last looked.
	swept time.Time
	// behind says by how much each node's clock seems to be behind ours, going by its latest result. It is nil exactly when files is.
	behind map[string]time.Duration
	// traced is the number of files whose traces aren't nil, also of ended ones in the queue. It is maxTraced at most.
	traced int
	// queue has the files that may have news, each one once.
	queue []*file
	// wake has room for one signal. enqueue leaves one there, so that Run never sleeps through news.
	wake chan struct{}
}

// file is what is known about one check that fails.
type file struct {
	events.Check
	// outage is the committed event that opened the outage; nil while too few nodes fail. Once set, it stays: another outage gets another file.
	outage *events.Outage

	// since is when the present failure began. It moves forward when a node's symptom changes, because earlier evidence then proves nothing.
	// It moves back only if the stored diagnosis shows that the same failure began earlier.
	since time.Time
	// known is when the first result with the present failure arrived, by this arbiter's clock. It moves forward together with since.
	known time.Time
	// symptoms has the symptom of each node's latest vote in the present failure, or works. It is emptied when since moves forward.
	symptoms map[string]string
	// failures counts the DOWN results that this arbiter got itself. While it is 0, the arbiter knows only the event, and revises nothing.
	failures int
	// watched is when the first of those arrived. It is zero exactly while failures is 0.
	watched time.Time

	// kept are the results of the host's checks on which the last conclusion rested. The state has only the latest ones, so they are added
	// to the next evidence.
	kept []cause.Result
	// tried says how each node fared with the name's addresses. Only cause.AddTried adds to it, which limits its length.
	tried []cause.Tried
	// traces has the latest trace of each node at most. Only addTrace and dropTraces set it, because Book.traced counts the files that have any.
	traces []events.Trace
	// reply is the latest text that a web server sent with a failure; nil if none has.
	reply *cause.Reply

	// queued is true from enqueue until the file is looked at, so that it is in the queue once.
	queued bool
	// ended is true once the file has left Book.files. It never becomes false. The file may still be queued, to store its last state.
	ended bool
	// stored is what the record says, as far as this arbiter knows: what it has read or written last, or else what the opened event says.
	stored cause.Diagnosis
	// read is true if the record was read since the file was opened, or got its outage. Before that, stored is a guess, and must not stop a write.
	read bool
	// writes counts this arbiter's writes since the file was opened, or got its outage.
	writes int
	// due is the earliest time for the next write; zero during the first freeWrites. A file that has ended doesn't wait for it.
	due time.Time
}

// New returns a book, and has it fill in the events that the state opens.
func New(s *round.State) *Book {
	b := &Book{state: s, wake: make(chan struct{}, 1)}
	round.Locate(s, b.opening)
	return b
}

// Result notes a result that the state has just got.
func (b *Book) Result(r *events.Result, now time.Time) {
	vote := r.Status.Vote()
	if (vote == events.Down || b.files[r.Check] != nil) && round.Runs(b.state, r.Check, r.Node) {
		b.note(r.Check, events.NodeVote{Node: r.Node, Vote: vote, Status: r.Status, Time: now, Elapsed: r.Elapsed, Probe: r.Probe})
		b.noteReply(r, now)
	}
	f := b.files[r.Check]
	if f != nil && vote == events.Down {
		f.failures++
		if f.failures == 1 {
			f.watched = now
		}
	}
	if f != nil && !r.Started.IsZero() && round.IsPresent(b.state, r.Node) {
		b.behind[r.Node] = now.Sub(r.Started) - r.Elapsed.Duration()
	}
}

// noteReply remembers what a web server said when the check failed.
func (b *Book) noteReply(r *events.Result, now time.Time) {
	if f := b.files[r.Check]; f != nil && r.Reply != "" {
		f.reply = &cause.Reply{Node: r.Node, Time: now.Round(0).UTC(), Text: r.Reply}
	}
}

// note opens the file of a check at its first failure, and notices when the failure changes. Then what was known before proves nothing.
func (b *Book) note(c events.Check, v events.NodeVote) {
	f, symptom := b.files[c], cause.Symptom(v)
	if f == nil && symptom != "" {
		if b.files == nil {
			b.files, b.behind = map[events.Check]*file{}, map[string]time.Duration{}
		}
		f = &file{Check: c, since: cause.FailedAt(v), known: v.Time, symptoms: map[string]string{}, stored: cause.Diagnosis{Check: c}}
		b.files[c] = f
		if t, ok := round.StandingOf(b.state, c, v.Time); ok {
			f.adopt(t.Outage())
		}
	}
	if f == nil {
		return
	}
	f.tried = cause.AddTried(f.tried, v)
	switch {
	case symptom != "":
		if was := f.symptoms[v.Node]; was != "" && was != symptom && cause.FailedAt(v).After(f.since) {
			f.since = cause.FailedAt(v)
			f.known = v.Time
			f.symptoms = map[string]string{}
		}
		f.symptoms[v.Node] = symptom
		b.enqueue(f)
	case v.Vote == events.Up && !v.Time.Add(-v.Elapsed.Duration()).Before(f.since):
		f.symptoms[v.Node] = works
		if f.outage == nil && !f.fails() {
			b.drop(f)
		}
	}
}

func (f *file) fails() bool {
	for _, symptom := range f.symptoms {
		if symptom != works {
			return true
		}
	}
	return false
}

// Trace notes a trace. It counts only for a check that fails, and from a node that runs the check.
func (b *Book) Trace(t events.Trace, now time.Time) {
	f := b.files[t.Check]
	if f == nil || !round.Runs(b.state, t.Check, t.Node) || !round.IsPresent(b.state, t.Node) {
		return
	}
	t.Time = t.Time.Add(b.behind[t.Node])
	if t.Time.After(now) || now.Sub(t.Time) > traceAge {
		t.Time = now.Round(0).UTC()
	}
	b.addTrace(f, t)
	b.enqueue(f)
}

func (b *Book) addTrace(f *file, t events.Trace) {
	if f.traces == nil {
		if b.traced == maxTraced {
			return
		}
		b.traced++
	}
	f.traces = cause.AddTrace(f.traces, t, f.since)
}

// opening returns where a check breaks whose outage this arbiter proposes.
func (b *Book) opening(o *events.Outage) *events.Where {
	for _, v := range o.Votes {
		if f := b.files[o.Check]; v.Vote == events.Down && (f == nil || v.Time.Equal(o.Time)) { // The last one isn't noted yet.
			b.note(o.Check, v)
		}
	}
	f := b.files[o.Check]
	t, configured := round.StandingOf(b.state, o.Check, o.Time)
	if f == nil || !configured {
		return nil
	}
	e := t.Evidence(f.since)
	e.Votes = o.Votes
	return b.locate(f, e, o).Where
}

// locate applies the rules. o is nil if the check is down for too few nodes.
func (b *Book) locate(f *file, e cause.Evidence, o *events.Outage) cause.Finding {
	e.Results = append(e.Results, f.kept...)
	e.Traces = f.traces
	e.Tried = f.tried
	e.Known = f.known
	e.Watched = f.watched
	found := cause.Locate(e)
	f.kept = found.Keep
	if o != nil {
		began := found.Since
		if found.Symptom == f.stored.Symptom && !f.stored.Since.IsZero() { // It may have begun before this arbiter.
			began = moment.Earlier(began, f.stored.Since)
		}
		found.Where = cause.WithShared(found.Where, b.crowds.Place(f.Check, began, found))
	}
	return found
}

// Decided notes a decision of the state.
func (b *Book) Decided(d round.Decision) {
	if d.Kind != round.Adopted && d.Kind != round.Lost {
		return
	}
	opened := d.Kind == round.Adopted && d.Outage.Event == events.Opened
	if f := b.files[d.Check]; f != nil && f.outage != nil && (!opened || f.outage.Outage != d.Outage.Outage) {
		b.drop(f)
	}
	if !opened {
		return
	}
	if b.files[d.Check] == nil { // This arbiter didn't see the round.
		for _, v := range slices.SortedFunc(slices.Values(d.Votes), func(a, b events.NodeVote) int { return a.Time.Compare(b.Time) }) {
			if v.Vote == events.Down {
				b.note(d.Check, v)
			}
		}
	}
	if f := b.files[d.Check]; f != nil {
		f.adopt(d.Outage)
		b.enqueue(f)
	}
}

func (f *file) adopt(o *events.Outage) {
	if o != nil && f.outage == nil {
		f.outage, f.stored, f.read, f.writes, f.due = o, cause.Opened(o), false, 0, time.Time{}
	}
}

// Sweep drops the files that no result will close: of checks that were removed, or whose failing node is gone. It looks once a minute.
func (b *Book) Sweep(now time.Time) {
	if now.Sub(b.swept) < time.Minute {
		return
	}
	b.swept = now
	for _, f := range b.files {
		t, configured := round.StandingOf(b.state, f.Check, now)
		if f.outage != nil || configured && t.Deciding() {
			continue
		}
		if !configured || !slices.ContainsFunc(t.Evidence(now).Votes, func(v events.NodeVote) bool { return v.Vote == events.Down }) {
			b.drop(f)
		}
	}
}

func (b *Book) drop(f *file) {
	b.crowds.End(f.Check)
	delete(b.files, f.Check)
	if len(b.files) == 0 {
		b.files, b.behind = nil, nil // Maps don't shrink.
	}
	f.ended = true
	f.kept = nil
	f.tried = nil
	if !f.queued || f.outage == nil || len(b.queue) > maxEnded {
		b.dropTraces(f)
	}
	b.enqueueEnded(f)
}

// enqueueEnded queues the file of an outage that has ended, if the recovery may have replaced its conclusion.
func (b *Book) enqueueEnded(f *file) {
	if f.ended && f.stored.Earlier != nil && len(b.queue) <= maxEnded {
		b.enqueue(f)
	}
}

func (b *Book) dropTraces(f *file) {
	if f.traces != nil {
		f.traces = nil
		b.traced--
	}
}

func (b *Book) enqueue(f *file) {
	if f.queued {
		return
	}
	f.queued, b.queue = true, append(b.queue, f)
	select {
	case b.wake <- struct{}{}:
	default:
	}
}
