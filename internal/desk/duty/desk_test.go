package duty

import (
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk/publish"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var ann = access.Person{Name: "ann", Role: access.Operator}

// stage is a bus with the rota ops, in which ann is always on call. bob and carol have steps, too.
type stage struct {
	t   *testing.T
	bus *bus.Bus
}

func newStage(t *testing.T) stage {
	t.Helper()
	s := stage{t, faketime.Member(t).Bus(0)}
	c := events.Contribution{Node: "a", Time: time.Now(), Rotas: []events.Rota{
		{Name: "ops", Turns: []events.Turn{{Days: 7, First: "2020-01-06", At: "09:00", People: []string{"person/ann"}}}},
	}}
	for _, name := range []string{"ann", "bob", "carol"} {
		c.Logins.People = append(c.Logins.People, events.Person{Name: name, Role: events.Operator, Steps: []events.PersonStep{{To: name + "@example.com"}}})
	}
	testkit.Eventually(t, "the files are published", func() bool { return s.bus.PutContribution(t.Context(), c) == nil })
	return s
}

func (s stage) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s stage) desk() *Desk {
	return NewDesk(s.bus, publish.New(publish.Options{Bus: s.bus, Now: time.Now}), "a", time.Now)
}

func (s stage) onCall() string {
	s.t.Helper()
	cat, err := s.bus.Catalog(s.t.Context())
	s.must(err)
	r := cat.Rotas["ops"]
	return oncall.Names(r.On(time.Now()).People)
}

func (s stage) audit() []store.AuditEntry {
	s.t.Helper()
	all, err := store.NewAudit(s.bus).List(s.t.Context(), store.AuditFilter{Kind: store.AuditOnCall})
	s.must(err)
	return all
}

func give(to string) roster.Request {
	return roster.Request{Kind: roster.Take, Rota: "ops", Person: to, For: time.Hour}
}

// ann gives the same turn to two people at once, on two nodes. Only one gets it, and is on call when Do returns.
func TestTwoSwapsAtOnce(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		var both sync.WaitGroup
		var done, refused atomic.Int32
		for _, to := range []string{"bob", "carol"} {
			both.Go(func() {
				switch _, err := s.desk().Do(t.Context(), ann, give(to)); {
				case err == nil && s.onCall() == to:
					done.Add(1)
				case refusal.Status(err) == http.StatusForbidden:
					refused.Add(1)
				}
			})
		}
		both.Wait()
		if all := s.audit(); done.Load() != 1 || refused.Load() != 1 || len(all) != 1 || all[0].By != "ann" || all[0].Target != "rota/ops" {
			t.Errorf("%d done, %d refused; the audit has %+v", done.Load(), refused.Load(), all)
		}
	})
}

// The writer dies after it has stored a swap. Another node puts it in force and into the audit, again after an older node has published the
// source without it, and removes it when it is old.
func TestOthersFinishAChange(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, ctx := newStage(t), t.Context()
		actor, err := Actor(ann)
		s.must(err)
		_, book, err := s.desk().decide(ctx, actor, give("bob"), roster.Book{})
		s.must(err)
		s.must(store.NewDuties(s.bus).Put(ctx, book, 0))
		var later atomic.Int64
		e := publish.New(publish.Options{Bus: s.bus, Now: func() time.Time { return time.Now().Add(time.Duration(later.Load())) }})
		var running sync.WaitGroup
		running.Go(func() { _ = e.Run(ctx) })
		t.Cleanup(running.Wait)
		testkit.Eventually(t, "bob is on call, and the audit says so", func() bool { return s.onCall() == "bob" && len(s.audit()) == 1 })

		// Another node publishes an older state. If that were empty, as at the start, a slow follower would see no change.
		older := events.Pause{Host: "web.test", Test: "ssh", By: "ann", Since: time.Now()}
		s.must(s.bus.PutContribution(ctx, events.Contribution{Node: events.StoreName, Time: time.Now(), Paused: []events.Pause{older}}))
		testkit.Eventually(t, "bob is on call again", func() bool { return s.onCall() == "bob" })

		later.Store(int64(roster.KeepEnded + 2*time.Hour))
		testkit.Eventually(t, "the source is gone", func() bool {
			s.must(e.Publish(ctx))
			all, err := s.bus.Contributions(ctx)
			return err == nil && len(all) == 1
		})
		if all := s.audit(); len(all) != 1 {
			t.Errorf("the audit has %+v", all)
		}
	})
}

func TestSwapText(t *testing.T) {
	t.Parallel()
	berlin, _ := events.Location("Europe/Berlin")
	now := time.Date(2027, 1, 5, 12, 0, 0, 0, berlin)
	r, err := SwapText{From: "fri 18:00", Until: "09:00"}.Request(now)
	if err != nil || !r.From.Equal(time.Date(2027, 1, 8, 18, 0, 0, 0, berlin)) || r.Until.Sub(r.From) != 15*time.Hour {
		t.Errorf("%+v, %v", r, err)
	}
}

// Ann needs the role operator for all hosts to give her turn away. Anybody else must be an admin for all hosts.
func TestWhoMayGiveATurnAway(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		for _, who := range []access.Person{
			{Name: "ann", Role: access.Viewer},
			{Name: "ann", Role: access.Operator, Hosts: []string{"web*"}},
			{Name: "carol", Role: access.Editor},
			{Name: "carol", Role: access.Admin, Hosts: []string{"web*"}},
		} {
			_, previewing := s.desk().Preview(t.Context(), who, give("bob"))
			_, doing := s.desk().Do(t.Context(), who, give("bob"))
			if !refusal.Is(previewing, refusal.Forbidden) || !refusal.Is(doing, refusal.Forbidden) {
				t.Fatalf("%s as %s of %v: %v; %v", who.Name, who.Role, who.Hosts, previewing, doing)
			}
		}
		_, err := s.desk().Do(t.Context(), access.Person{Name: "carol", Role: access.Admin}, give("bob"))
		s.must(err)
		if got := s.onCall(); got != "bob" {
			t.Errorf("%s is on call", got)
		}
	})
}
