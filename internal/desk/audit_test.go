package desk_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/desk/desktest"
	"github.com/dmonitor/dmonitor/internal/desk/duty"
	"github.com/dmonitor/dmonitor/internal/desk/editor"
	"github.com/dmonitor/dmonitor/internal/desk/incident"
	"github.com/dmonitor/dmonitor/internal/desk/publish"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const openedSlow = "ann opened incident slow of shop: Investigating: Slow"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func incidents(b *bus.Bus) desk.Trail { return incident.Trail(b, time.Now) }

// openAndDie stores the update that opens an incident, as a writer does that dies then. at is the time by its clock.
func openAndDie(t *testing.T, b *bus.Bus, at time.Time) {
	t.Helper()
	must(t, store.NewIncidents(b).PutUpdate(t.Context(), customer.Update{
		ID: "first", Incident: "slow", Page: "shop", Opens: true, Time: at, By: "ann", Stage: customer.Investigating, Title: "Slow", Text: "We look.",
	}))
}

// writes returns how many messages the audit has ever stored.
func writes(t *testing.T, b *bus.Bus) uint64 {
	t.Helper()
	s, err := b.JetStream().Stream(t.Context(), events.StreamAudit)
	must(t, err)
	return s.CachedInfo().State.LastSeq
}

func TestUpdatesOfIncidentsReachTheAudit(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := configured(t)
		write := func(by string, r customer.Request) customer.Incident {
			ctx, stop := context.WithTimeout(t.Context(), 3*time.Second) // The desk tries the audit until then.
			defer stop()
			i, err := incident.NewDesk(b, time.Now).Write(ctx, r, by)
			must(t, err)
			return i
		}
		i := write("ann", customer.Request{Page: "shop", Title: "Slow"})
		write("bob", customer.Request{Incident: i.ID, Corrects: i.Entries[0].ID, Text: "Very slow."})
		var known customer.Incident
		desktest.WithoutAudit(t, b, func() {
			known = write("ann", customer.Request{Incident: i.ID, Stage: customer.Identified, Text: "The disk."})
			write("bob", customer.Request{Incident: i.ID, Corrects: known.Entries[0].ID, Text: "Two disks."})
			write("bob", customer.Request{Incident: i.ID, Stage: customer.Resolved})
		})
		of := " incident " + i.ID + " of shop: "
		want := []string{"ann opened" + of + "Investigating: Slow", "bob corrected" + of + "Investigating: Slow"}
		desktest.Want(t, b, store.AuditIncident, want...)
		desktest.Complete(t, b, incidents)
		want = append(want, "ann updated"+of+"Identified: Slow", "unknown corrected"+of+"Identified: Slow", "bob resolved"+of+"Resolved: Slow")
		desktest.Want(t, b, store.AuditIncident, want...)
		if n := writes(t, b); n != 5 {
			t.Errorf("5 entries took %d writes", n)
		}
	})
}

// The first step leaves the desk time for its own entry. A step that fails loses nothing.
func TestAnAuditorWaitsAndTriesAgain(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := configured(t)
		openAndDie(t, b, time.Now())
		a := desk.NewAuditor(b, time.Now, zerolog.Nop(), incidents(b))
		must(t, a.Step(t.Context()))
		desktest.Want(t, b, store.AuditIncident)
		desktest.WithoutAudit(t, b, func() {
			if a.Step(t.Context()) == nil {
				t.Error("the step has no error")
			}
		})
		must(t, a.Step(t.Context()))
		desktest.Want(t, b, store.AuditIncident, openedSlow)

		before := b.Conn().Stats()
		must(t, a.Step(t.Context()))
		if sent := b.Conn().Stats().OutMsgs - before.OutMsgs; sent > 5 || writes(t, b) != 1 {
			t.Errorf("an idle step has sent %d messages, and the audit has %d", sent, writes(t, b))
		}
	})
}

func TestWhichEntriesAnAuditorAdds(t *testing.T) {
	const year = 365 * 24 * time.Hour
	for name, c := range map[string]struct {
		clock   time.Duration // how far the writer's clock is ahead
		older   string        // who has opened the incident, in an entry of an older release
		olderAt time.Duration // from now
		want    []string
	}{
		"the writer has died":               {want: []string{openedSlow}},
		"its clock was ahead":               {clock: year, want: []string{openedSlow}},
		"an older node has written it":      {older: "ann", want: []string{openedSlow}},
		"and its clock was ahead":           {clock: year, older: "ann", want: []string{openedSlow}},
		"and its clock was behind":          {clock: -time.Hour, older: "ann", olderAt: -time.Hour, want: []string{openedSlow}},
		"the older entry is from earlier":   {older: "ann", olderAt: -time.Hour, want: []string{openedSlow, openedSlow}},
		"the older entry is somebody other": {older: "bob", olderAt: -time.Second, want: []string{"bob" + openedSlow[3:], openedSlow}},
		"an old record is stored again":     {clock: -2 * year},
	} {
		t.Run(name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				b := configured(t)
				openAndDie(t, b, time.Now().Add(c.clock))
				if c.older != "" {
					desktest.Record(t, b, store.AuditEntry{
						Time: time.Now().Add(c.olderAt), Kind: store.AuditIncident, By: c.older, Action: "opened", Target: "incident slow of shop",
						Detail: "Investigating: Slow",
					})
				}
				desktest.Complete(t, b, incidents)
				desktest.Want(t, b, store.AuditIncident, c.want...)
				if all, _ := store.NewAudit(b).List(t.Context(), store.AuditFilter{Since: time.Now().Add(time.Minute)}); len(all) > 0 {
					t.Errorf("in the future: %+v", all)
				}
			})
		})
	}
}

func TestARemovedEntryStaysAway(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := configured(t)
		openAndDie(t, b, time.Now().Add(-time.Second))
		desktest.Complete(t, b, incidents)
		desktest.Want(t, b, store.AuditIncident, openedSlow)
		must(t, b.Delete(t.Context(), events.StreamAudit, 1))
		desktest.Complete(t, b, incidents)
		desktest.Want(t, b, store.AuditIncident)

		desktest.Record(t, b, store.AuditEntry{Kind: store.AuditLogin, By: "ann", Action: "logged in"})
		desktest.Complete(t, b, incidents)
		desktest.Want(t, b, store.AuditIncident)
	})
}

// The records of checks and swaps note which entries are missing, and any Publisher writes them.
func TestChecksAndSwapsReachTheAudit(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ctx := configured(t), t.Context()
		e := editor.New(editor.Options{Bus: b, Node: "a"})
		bob := access.Person{Name: "bob", Role: access.Editor}
		var swap roster.Outcome
		desktest.WithoutAudit(t, b, func() {
			_, err := e.Put(ctx, editor.Request{Who: bob, Check: events.Check{Host: "web1", Test: "ssh"}}, "")
			must(t, err)
			swap, err = duty.NewDesk(b, e.Publisher(), "a", time.Now).Do(ctx, bob, roster.Request{Kind: roster.Take, Rota: "ops", For: time.Hour})
			must(t, err)
		})
		desktest.Want(t, b, "")
		for range 2 {
			must(t, publish.New(publish.Options{Bus: b, Now: time.Now}).Publish(ctx))
		}
		desktest.Want(t, b, store.AuditCheck, "bob added web1/ssh")
		desktest.Want(t, b, store.AuditOnCall, "bob made a swap in rota/ops: "+swap.Summary+", id "+swap.Swap.ID)
	})
}

// trailWith returns a trail that has one change.
func trailWith(c desk.Change) desk.Trail {
	return func(_ context.Context, _ time.Time, found func(desk.Change)) error {
		found(c)
		return nil
	}
}

// After its start, a node has the changes of 30 days open. To compare each entry with each of them would take long.
func TestOnlySummariesAndRandomIDsAreCompared(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := configured(t)
		for _, id := range []string{"other-1", desk.SummaryPrefix + "1", "random", "own-1"} {
			desktest.Record(t, b, store.AuditEntry{ID: id, Kind: store.AuditAlert})
		}
		var compared []string
		compare := func(e store.AuditEntry) bool {
			compared = append(compared, e.ID)
			return false
		}
		own := store.AuditEntry{ID: "own-1", Kind: store.AuditAlert, Time: time.Now()}
		a := desk.NewAuditor(b, time.Now, zerolog.Nop(), trailWith(desk.Change{Entry: own, Resembles: compare, SummedUpIn: compare}))
		must(t, a.Step(t.Context()))
		must(t, a.Step(t.Context()))
		if want := []string{desk.SummaryPrefix + "1", "random"}; !slices.Equal(compared, want) || writes(t, b) != 4 {
			t.Errorf("compared with %q, want %q; the audit has %d entries", compared, want, writes(t, b))
		}
	})
}

func TestFinishingAnEntryHasATimeLimit(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		var hasLimit bool
		finish := func(ctx context.Context, _ *store.AuditEntry) (bool, error) {
			_, hasLimit = ctx.Deadline()
			return true, nil
		}
		a := desk.NewAuditor(configured(t), time.Now, zerolog.Nop(), trailWith(desk.Change{Entry: store.AuditEntry{ID: "own-1"}, Finish: finish}))
		must(t, a.Step(t.Context()))
		must(t, a.Step(t.Context()))
		if !hasLimit {
			t.Error("one unanswered request would take the time of the whole step")
		}
	})
}

// The audit stores an entry, but its answers are lost. The desk tries again, and the entry is listed once.
func TestAnEntryThatIsStoredAgainIsListedOnce(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		s, err := b.JetStream().Stream(t.Context(), events.StreamAudit)
		must(t, err)
		config := s.CachedInfo().Config
		config.NoAck = true
		_, err = b.JetStream().UpdateStream(t.Context(), config)
		must(t, err)
		ctx, stop := context.WithTimeout(t.Context(), 20*time.Second) // Later, the member would open its stores again.
		defer stop()
		err = desk.Audit(ctx, b, store.AuditEntry{Kind: store.AuditPage, Time: time.Now(), By: "ann", Action: "changed", Target: "status.d/shop"})
		if n := writes(t, b); err == nil || n < 2 {
			t.Fatalf("got %v after %d writes", err, n)
		}
		desktest.Want(t, b, store.AuditPage, "ann changed status.d/shop")
	})
}
