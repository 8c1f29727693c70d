package bus

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The messages on events.SubjectMembers are no part of the contract in pkg/events: only members of the same version or a
// neighbouring one exchange them.

// askCopies is the question that makes members report what they have of each stream.
const askCopies = "copies"

// known are names by address.
type known = map[string]string

type copies = map[string]embed.Copy

// former has the time at which each name was given up.
type former = map[string]time.Time

// reportWait is how long the members have to answer. At a round trip of 300 ms, an answer takes up to a second if TCP must send a packet
// again. A line that is silent for much longer is closed anyway, and then nobody waits for that member.
const reportWait = 2 * time.Second

// A memberReport is what a member reports about itself.
type memberReport struct {
	Name    string         `json:"name"`
	Site    string         `json:"site"`
	Version string         `json:"version"`
	Format  int            `json:"format,omitempty"`
	ID      string         `json:"id"`                // in the list of who counts in the majority
	Listed  []embed.Listed `json:"listed"`            // the members by its list
	Known   known          `json:"known,omitempty"`   // names of the nodes that last answered at the addresses of the list
	Dropped []string       `json:"dropped,omitempty"` // nodes that were in its list earlier and no longer are
	History *history       `json:"history,omitempty"` // what it stored while it was alone, and the cluster may not have yet
	Copies  copies         `json:"copies,omitempty"`  // of streams, if the question was askCopies
	Former  former         `json:"former,omitempty"`  // names that it had before
	diskReport

	Reaches   []string `json:"reaches,omitempty"` // see Member.Reaches
	Listeners int      `json:"listeners"`         // if the question was askListeners

	Positions  positions `json:"positions,omitempty"`   // of its copies, if the question was askPositions
	Holders    holders   `json:"holders,omitempty"`     // of the streams, if the question was askHolders
	InMajority []string  `json:"in_majority,omitempty"` // likewise; see Member.InMajority
	Diverged   []string  `json:"diverged,omitempty"`    // the streams whose copies on this member differ from the others
	Shortened  []string  `json:"shortened,omitempty"`   // those whose copies on this member have lost their beginning
	Now        time.Time `json:"now,omitzero"`          // by its clock
	Sum        string    `json:"sum,omitempty"`         // see headerHave

	Ahead       time.Duration `json:"ahead,omitempty"`        // see Clock.Ahead
	ClockBehind bool          `json:"clock_behind,omitempty"` // Now is earlier than when it last ran
	ClockSure   bool          `json:"clock_sure,omitempty"`   // nothing speaks against Now minus Ahead

	offset time.Duration // see clockOffset; set by the member that asked
}

// members returns the names in a member's list, sorted, and whether it knows all of them.
func (r memberReport) members() (names []string, complete bool) {
	complete = true
	for _, l := range r.Listed {
		if l.Name == "" {
			complete = false
			continue
		}
		names = append(names, l.Name)
	}
	slices.Sort(names)
	return slices.Compact(names), complete
}

// answerMembers sends this member's report to members that ask for it.
func (m *member) answerMembers() error {
	_, err := m.nc.Subscribe(events.SubjectMembers, func(msg *nats.Msg) {
		switch r, question := m.ownReport(), string(msg.Data); {
		case question == askRepair+m.o.Node:
			m.background(func() { m.repair(msg) })
		case strings.HasPrefix(question, askRepair):
		case strings.HasPrefix(question, askListeners):
			listeners := m.srv.Listeners(strings.TrimPrefix(question, askListeners))
			m.answer(msg, memberReport{Name: r.Name, Reaches: r.Reaches, Listeners: listeners})
		case question == askPositions && !r.diskFails():
			go func() { // A disk that begins to hang must not block the next report, which says so.
				r.Positions = m.srv.Positions()
				m.answerWith(msg, r)
			}()
		case question == askHolders && !r.diskFails():
			go func() {
				r.Holders = m.holders(r.Listed)
				r.InMajority = m.inMajority()
				m.answerWith(msg, r)
			}()
		case question == askCopies:
			r.Copies = m.srv.Copies()
			fallthrough
		default:
			m.answerWith(msg, r)
		}
	})
	return err
}

// inMajority returns the names of the members that count in the majority, sorted. It returns nil unless this member leads them, and has
// met them all since its start: the server has a sentence in place of any other name.
func (m *member) inMajority() (names []string) {
	peers, _ := m.srv.Peers()
	for _, p := range peers {
		if events.ValidateNode(p.Name) != nil {
			return nil
		}
		names = append(names, p.Name)
	}
	slices.Sort(names)
	return names
}

// ownReport returns the report of this member.
func (m *member) ownReport() memberReport {
	reaches := append(m.here(), m.o.Node)
	m.mu.Lock()
	defer m.mu.Unlock()
	clock := m.o.Clock.current()
	r := memberReport{
		Name: m.o.Node, Site: m.o.Site, Version: m.o.Version, Format: events.Format, ID: m.srv.ID(), Reaches: reaches,
		Former: m.Former(), Listed: m.memberList.now, Known: m.memberList.known(), Dropped: slices.Clone(m.memberList.dropped),
		History: m.history, diskReport: m.disk.report(), Diverged: m.divergence.streams(), Shortened: m.shortening.streams(), Now: time.Now(),
		Ahead: clock.ahead().Round(time.Second), ClockBehind: clock.doubt == clockBehind, ClockSure: clock.sure(),
	}
	if m.alone() {
		r.Listed = m.srv.Listed(m.closing)
	}
	return r
}

// allReports asks all members, this one included, for their reports. It returns one for each name, sorted by name.
func (b *Bus) allReports(ctx context.Context, question string) []memberReport {
	return b.requestReports(ctx, question, maxMembers)
}

// allAnswered reports whether no more reports can come. A question gets only to the nearest member, which is the one that this process
// is connected to, and to the members that are connected to that one.
func allAnswered(nearest string, reports []memberReport) bool {
	i := slices.IndexFunc(reports, named(nearest))
	if i < 0 {
		return false
	}
	for _, name := range reports[i].Reaches {
		if !slices.ContainsFunc(reports, named(name)) {
			return false
		}
	}
	return true
}

// requestReports returns when it has enough reports, when all members have answered, or after reportWait.
func (b *Bus) requestReports(ctx context.Context, question string, enough int) []memberReport {
	ctx, stop := context.WithTimeout(ctx, reportWait)
	defer stop()
	latest, _ := b.reported.Load(question)
	have, _ := latest.(heardReports)
	request := &nats.Msg{Subject: events.SubjectMembers, Data: []byte(question)}
	if len(have) > 0 {
		request.Header = nats.Header{headerHave: {strings.Join(slices.Collect(maps.Keys(have)), " ")}}
	}
	asked := time.Now()
	in, err := b.inboxes.ask(b.nc, request)
	if err != nil {
		return nil
	}
	var all []memberReport
	heard := heardReports{}
	nearest := b.nc.ConnectedServerName()
	for len(all) < enough && !allAnswered(nearest, all) {
		var msg *nats.Msg
		if msg, err = in.next(ctx); err != nil {
			break
		}
		if r, text, ok := have.read(msg.Data); ok && !slices.ContainsFunc(all, named(r.Name)) {
			r.offset = clockOffset(asked, r.Now, time.Now())
			all = append(all, r)
			if r.Sum != "" {
				heard[r.Sum] = text
			}
		}
	}
	b.inboxes.release(in, err == nil || errors.Is(err, ctx.Err()))
	b.reported.Store(question, heard)
	slices.SortFunc(all, func(a, b memberReport) int { return strings.Compare(a.Name, b.Name) })
	return all
}

func named(name string) func(memberReport) bool {
	return func(r memberReport) bool { return r.Name == name }
}

// agreed returns the reports of the members in the list of the one called me. ok is true if all of them have answered, know all
// names in their own lists, and have the same members in their lists. That isn't so while nodes.txt is changed on one host after
// the other.
func agreed(me string, reports []memberReport) (members []memberReport, ok bool) {
	i := slices.IndexFunc(reports, named(me))
	if i < 0 {
		return nil, false
	}
	mine, complete := reports[i].members()
	if !complete || !slices.Contains(mine, me) {
		return nil, false
	}
	for _, name := range mine {
		j := slices.IndexFunc(reports, named(name))
		if j < 0 {
			return nil, false
		}
		if theirs, complete := reports[j].members(); !complete || !slices.Equal(theirs, mine) {
			return nil, false
		}
		members = append(members, reports[j])
	}
	return members, true
}

// retired returns the peers that count in the majority and shouldn't. The members must agree on a list without such a peer.
// Besides, either a member remembers that the peer was on the list, or the peer has been away for long. A peer that is up and was
// never on a list is about to be added.
func retired(me string, reports []memberReport, peers []embed.Peer, away func(embed.Peer) bool) (out []embed.Peer) {
	members, ok := agreed(me, reports)
	if !ok {
		return nil
	}
	for _, p := range peers {
		if slices.ContainsFunc(members, func(r memberReport) bool { return r.ID == p.ID }) {
			continue
		}
		name := p.Name
		if i := slices.IndexFunc(reports, func(r memberReport) bool { return r.ID == p.ID }); i >= 0 {
			name = reports[i].Name
		}
		if away(p) || slices.ContainsFunc(members, func(r memberReport) bool { return slices.Contains(r.Dropped, name) }) {
			out = append(out, embed.Peer{Name: name, ID: p.ID})
		}
	}
	return out
}

// listing reports whether another member has this one in its list.
func listing(me string, reports []memberReport) bool {
	return slices.ContainsFunc(reports, func(r memberReport) bool {
		list, _ := r.members()
		return r.Name != me && slices.Contains(list, me)
	})
}

// unlisted returns the other members that know all names in their lists, if no member has this one in its list.
func unlisted(me string, reports []memberReport) (by []string) {
	for _, r := range reports {
		switch list, complete := r.members(); {
		case r.Name == me:
		case slices.Contains(list, me):
			return nil
		case complete && len(list) > 0:
			by = append(by, r.Name)
		}
	}
	return by
}
