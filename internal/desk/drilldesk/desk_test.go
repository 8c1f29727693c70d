package drilldesk

import (
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// withAnn stores the person ann, and returns the bus of the first node.
func withAnn(t *testing.T, cluster *bustest.Cluster) *bus.Bus {
	t.Helper()
	b := cluster.Bus(0)
	ann := events.Person{Name: "ann", Role: events.Viewer, Steps: []events.PersonStep{{To: "ann@example.com"}}}
	c := events.Contribution{Node: "a", Time: time.Now(), Logins: events.Logins{People: []events.Person{ann}}}
	testkit.Eventually(t, "the files are published", func() bool { return b.PutContribution(t.Context(), c) == nil })
	return b
}

func TestDrillsThatStartAtOnceAreOne(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		d := New(withAnn(t, faketime.Member(t)), time.Now)
		results := make([]Result, 2)
		var both sync.WaitGroup
		for i, who := range []access.Person{{Name: "ann", Role: access.Viewer}, {Name: "root", Role: access.Admin}} {
			both.Go(func() {
				var err error
				if results[i], err = d.Do(t.Context(), who, Request{Person: "ann"}); err != nil {
					t.Error(err)
				}
			})
		}
		both.Wait()
		if results[0].Drill.ID != results[1].Drill.ID || results[0].Joined == results[1].Joined {
			t.Errorf("got %+v", results)
		}
	})
}

// Commands and nodes of other releases exchange these bytes.
func TestWhatANodeAnswers(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := withAnn(t, faketime.Member(t))
		var running sync.WaitGroup
		running.Go(func() { _ = New(b, time.Now).Run(t.Context()) })
		t.Cleanup(running.Wait)
		for _, c := range []struct{ operator, request, answer string }{
			{"bob", `{"person":"ann"}`, `"refusal":{"why":"forbidden"`},
			{"ann", `{"person":"*"}`, `"refusal":{"why":"invalid"`},
			{"ann", `{"person":"ann"}`, `"steps":[{"to":"ann@example.com","after_ms":0,"state":"waiting"}]`},
			{"ann", `{"person":"ann"}`, `"joined":true`},
			{"bob", `{"person":"ann","acknowledge":true}`, `"refusal":{"why":"forbidden"`},
			{"ann", `{"person":"ann","acknowledge":true}`, `"outcome":"stopped"`},
		} {
			var got string
			testkit.Eventually(t, "a node answers", func() bool {
				reply, err := b.Conn().RequestWithContext(t.Context(), "_dmonitor.drill."+c.operator, []byte(c.request))
				if err == nil {
					got = string(reply.Data)
				}
				return err == nil
			})
			if !strings.Contains(got, c.answer) {
				t.Errorf("%s %s: got %s, want %s", c.operator, c.request, got, c.answer)
			}
		}
	})
}

func TestOnlyAnAdminDrillsSomebodyElse(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		d := New(withAnn(t, faketime.Member(t)), time.Now)
		for _, r := range []Request{{Person: "ann"}, {Person: "ann", Acknowledge: true}} {
			for _, who := range []access.Person{{Name: "ed", Role: access.Editor}, {Name: "limited", Role: access.Admin, Hosts: []string{"web*"}}} {
				if _, err := d.Do(t.Context(), who, r); !refusal.Is(err, refusal.Forbidden) {
					t.Errorf("%s, %+v: %v", who.Name, r, err)
				}
			}
			if _, err := d.Do(t.Context(), access.Person{Name: "root", Role: access.Admin}, r); err != nil {
				t.Errorf("an admin, %+v: %v", r, err)
			}
		}
	})
}
