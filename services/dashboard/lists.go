package dashboard

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/internal/view/copies"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func (d *Dashboard) nodes(r *http.Request) (apiNodes, error) {
	n := apiNodes{Members: []bus.Member{}, Away: []string{}, Sources: []source.Row{}}
	var all reads
	all.read(r.Context(), "sources", func(ctx context.Context) error {
		sources, err := source.ReadInventory(ctx, d.bus)
		if err == nil {
			n.Sources = slices.DeleteFunc(sources.Rows(), source.Row.Dropped)
		}
		return err
	})
	all.read(r.Context(), "members", func(ctx context.Context) error {
		members, err := d.bus.AskMembers(ctx)
		n.Members = append(n.Members, members...)
		return err
	})
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		at := d.now()
		n.Nodes, n.Conflicts = b.Nodes(at), append([]events.Conflict{}, b.Known().Conflicts...)
		n.FileConflicts = change.FileConflicts(b.Known())
		o := b.Overview(at)
		n.Troubles, n.Problems = o.Troubles, o.Problems
	})
	all.group.Wait()
	n.Lacks, n.Away, n.Copies = all.Lacks, away(n.Members), copies.Of(n.Members)
	return n, nil
}

// away lists the addresses at which no member answers.
func away(members []bus.Member) []string {
	here, out := map[string]bool{}, []string{}
	for _, m := range members {
		for _, l := range m.Listed {
			here[l.Addr] = here[l.Addr] || l.Name != ""
		}
	}
	for addr, ok := range here {
		if !ok {
			out = append(out, addr)
		}
	}
	slices.Sort(out)
	return out
}

// mostMatching is how many checks of a silence are listed.
const mostMatching = 8

func withChecks(s events.Silence, b *board.Board) silenced {
	out := silenced{Silence: s}
	out.Checks, out.More = b.Matching(s.Pattern, mostMatching)
	out.Unmatched = len(out.Checks) == 0 && !events.HasLabels(s.Pattern) // Its alerts may be yet to come.
	out.NoAlert = len(out.Checks) == 0 && events.HasLabels(s.Pattern)
	return out
}

const noticesSince = 7 * 24 * time.Hour

// QueueUnread reports whether the number of queued notifications is unknown, as it is without a majority.
func (n apiNotices) QueueUnread() bool { return slices.Contains(n.Lacks, "waiting") }

func (d *Dashboard) notices(r *http.Request) (apiNotices, error) {
	n := apiNotices{
		Failed: []events.Delivery{}, Sent: []events.Delivery{}, Suppressed: []events.Remark{}, Queued: []queued{}, Silences: []silenced{},
		Recipients: []events.Recipient{}, OnCall: []oncall.Present{}, Forms: d.recipientForms(r),
	}
	since := d.now().Add(-noticesSince)
	var all reads
	all.read(r.Context(), "waiting", func(ctx context.Context) (err error) {
		if n.Waiting, err = d.bus.PendingNotices(ctx); err != nil || n.Waiting == 0 {
			return err
		}
		all, err := d.bus.WaitingNotices(ctx, mostListed)
		for _, w := range all {
			q := queued{Recipient: w.Recipient, Created: w.Created, Event: w.Outage.Event, Check: w.Outage.Check}
			if w.Bulletin != nil {
				q.Bulletin = w.Bulletin.Title
			}
			n.Queued = append(n.Queued, q)
		}
		return err
	})
	all.read(r.Context(), "deliveries", func(ctx context.Context) error {
		return d.bus.Deliveries(ctx, since, func(s events.Delivery) error {
			if delivery.NoCall(&s) {
				delivery.SetAnswer(&s, delivery.AnswerNoCall())
			}
			if s.Outcome == events.Failed {
				n.Failed = append(n.Failed, s)
			} else {
				n.Sent = append(n.Sent, s)
			}
			return nil
		})
	})
	all.read(r.Context(), "remarks", func(ctx context.Context) error {
		about := map[string][]events.Remark{}
		err := d.bus.Remarks(ctx, since, func(m events.Remark) error {
			about[m.Outage] = append(about[m.Outage], m)
			if m.Kind == events.Suppressed {
				n.Suppressed = append(n.Suppressed, m)
			}
			return nil
		})
		addBrokenWaits(n.Suppressed, about)
		return err
	})
	var everybody []string
	ready := d.watch.withBoard(r.Context(), func(b *board.Board) {
		for _, r := range b.Known().Recipients {
			r.Sealed = "" // it is encrypted, but still nobody needs it
			n.Recipients = append(n.Recipients, r)
		}
		everybody = b.Known().Everybody()
		n.OnCall, n.titles = oncall.OnCall(b.Known(), d.now()), b.Titles()
		for _, s := range b.InForce(d.now()) {
			n.Silences = append(n.Silences, withChecks(s, b))
		}
	})
	for i := range n.Silences {
		n.Silences[i].Unmatched = n.Silences[i].Unmatched && ready // until then, some checks may be unknown
	}
	all.group.Wait()
	n.Lacks = all.Lacks
	takenBack := delivery.TakenBack(n.Failed)
	n.Sent = slices.DeleteFunc(n.Sent, func(s events.Delivery) bool { return takenBack[s.Notice] })
	n.Everybody = lastDeliveries(everybody, slices.Concat(n.Sent, n.Failed))
	n.Failed = newest(n.Failed, func(s events.Delivery) time.Time { return s.Time })
	n.Sent = newest(n.Sent, func(s events.Delivery) time.Time { return s.Time })
	n.Suppressed = newest(n.Suppressed, func(m events.Remark) time.Time { return m.Time })
	return n, nil
}

// reached is a recipient with its last delivery.
type reached struct {
	Address string
	Last    events.Delivery // zero: there is none
}

func lastDeliveries(addresses []string, deliveries []events.Delivery) (all []reached) {
	last := map[string]events.Delivery{}
	for _, d := range deliveries {
		to := strings.ToLower(d.Recipient)
		tried := d.Outcome == events.Failed || delivery.Reached(&d)
		if tried && d.Time.After(last[to].Time) {
			last[to] = d
		}
	}
	for _, to := range addresses {
		all = append(all, reached{to, last[strings.ToLower(to)]})
	}
	return all
}

// newest returns the latest entries, the newest first.
func newest[T any](all []T, when func(T) time.Time) []T {
	slices.SortStableFunc(all, func(a, b T) int { return cmp.Compare(when(b).UnixNano(), when(a).UnixNano()) })
	return all[:min(len(all), 2*mostListed)]
}

// addBrokenWaits adds to the reason of each wait what has kept its outage quiet since. about has all remarks, by outage.
func addBrokenWaits(suppressed []events.Remark, about map[string][]events.Remark) {
	for i, m := range suppressed {
		if why := board.BrokenWait(m.Outage, about[m.Outage]); why != "" && m.Cause == events.ByFor {
			suppressed[i].Reason += "; " + why
		}
	}
}
