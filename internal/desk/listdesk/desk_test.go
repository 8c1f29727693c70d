package listdesk

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/desk/desktest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	ann  = access.Person{Name: "ann", Role: access.Admin}
	shop = events.StatusPage{
		Name: "shop", Title: "Shop", Components: []events.Component{{Name: "Web", Checks: []string{"web"}}},
		Mail: &events.PageMail{SMTPURL: "smtp://mail.example.com", From: "status@example.com", PerMinute: 30},
	}
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func customers(n int) (all []subscriber.Address) {
	for i := range n {
		all = append(all, subscriber.Address(fmt.Sprintf("c%d@customer.example", i)))
	}
	return all
}

func deskWith(b *bus.Bus, ring *key.Ring) *Desk {
	return New(b, func() *key.Ring { return ring }, time.Now)
}

// filled returns a desk at which Ann has added some customers to the shop.
func filled(t *testing.T, b *bus.Bus, ring *key.Ring, n int) *Desk {
	t.Helper()
	c := events.Contribution{Node: "pages", Time: time.Now(), Pages: []events.StatusPage{shop}}
	testkit.Eventually(t, "the page is stored", func() bool { return b.PutContribution(t.Context(), c) == nil })
	d := deskWith(b, ring)
	if added, err := d.Add(t.Context(), ann, "shop", customers(n)); added != n {
		t.Fatal(added, err)
	}
	return d
}

func TestFullList(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		d := filled(t, faketime.Member(t).Bus(0), bustest.NewRing(t), subscriber.Most)
		if _, err := d.Add(t.Context(), ann, "shop", customers(subscriber.Most+1)); !refusal.Is(err, refusal.TooMany) {
			t.Error(err)
		}
		if o, err := d.List(t.Context(), ann, "shop"); len(o.Subscribers) != subscriber.Most {
			t.Error(o.Counts, err)
		}
		desktest.Want(t, d.bus, store.AuditPage, "ann changed status.d/shop: added 20000 subscribers")
	})
}

func TestOnlyAdmins(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		d := filled(t, faketime.Member(t).Bus(0), bustest.NewRing(t), 1)
		cat := events.Catalog{Logins: events.Logins{People: []events.Person{{Name: "boss", Role: access.Admin}}}}
		for _, who := range []access.Person{
			{Name: "ed", Role: access.Editor},
			{Name: "limited", Role: access.Admin, Hosts: []string{"web*"}},
			access.OfCredentials(cat, "boss"), access.OfCredentials(cat, "no-file"),
		} {
			_, listing := d.List(t.Context(), who, "shop")
			_, adding := d.Add(t.Context(), who, "shop", customers(2))
			_, clearing := d.Clear(t.Context(), who, "shop", true)
			for i, err := range []error{listing, adding, clearing, d.Remove(t.Context(), who, "shop", customers(1)[0])} {
				if !refusal.Is(err, refusal.Forbidden) {
					t.Errorf("%s, request %d: %v", who.Name, i, err)
				}
			}
		}
	})
}

// An unconfirmed address is only counted. No message on the bus has any address, and other releases read the bytes of a count.
func TestWhatIsShown(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ctx := t.Context()
		b := faketime.Member(t).Bus(0)
		_, err := b.Handle(">", func(data []byte, _ func([]byte) error) error {
			if strings.Contains(string(data), "customer.example") {
				t.Errorf("on the bus: %s", data)
			}
			return nil
		})
		must(t, err)
		d := filled(t, b, bustest.NewRing(t), 3)
		go func() { _ = d.Run(ctx) }()
		must(t, d.lists.Ask(ctx, "shop", "stranger@customer.example", time.Now()))
		_, err = d.lists.Change(ctx, "shop", func(s subscriber.Secret, l subscriber.List) (subscriber.Edits, error) {
			return l.SetAside(s.ID(customers(1)[0]), "550 unknown", time.Now()), nil
		})
		must(t, err)
		mailing := subscriber.Mailing{Positions: []subscriber.Position{{Time: time.Now()}}, Failure: subscriber.Failure{Since: time.Now(), Text: "535"}}
		must(t, d.lists.Mailing("shop").Put(ctx, mailing, 0))
		o, err := d.List(ctx, ann, "shop")
		if len(o.Subscribers) != 3 || o.Subscribers[0].Reason != "550 unknown" || o.Failure.Text != "535" {
			t.Errorf("%+v, %v", o, err)
		}
		testkit.Eventually(t, "a node counts", func() bool {
			answer, err := b.Conn().Request("_dmonitor.audience.bob", []byte(`{"page":"shop"}`), CountWait)
			return err == nil && string(answer.Data) == `{"subscribed":2,"set_aside":1,"unconfirmed":1,"waiting_mails":2}`
		})
	})
}

func TestNoChangeWithoutTheAudit(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		d := filled(t, faketime.Member(t).Bus(0), bustest.NewRing(t), 1)
		desktest.WithoutAudit(t, d.bus, func() {
			ctx, stop := context.WithTimeout(t.Context(), time.Second)
			defer stop()
			if _, err := d.Clear(ctx, ann, "shop", true); err == nil {
				t.Error("no error")
			}
		})
		if n, err := d.Count(t.Context(), "shop"); n.Subscribed != 1 {
			t.Error(n, err)
		}
	})
}

// A list whose key has gone is saved by a node that still knows the key. Otherwise the team can begin again.
func TestLostKey(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ctx := t.Context()
		b := faketime.Member(t).Bus(0)
		first := bustest.NewRing(t)
		second := bustest.NewRing(t)
		filled(t, b, first, 2)
		must(t, store.RescueListKeys(ctx, b, second, first))
		if n, err := deskWith(b, second).Count(ctx, "shop"); n.Subscribed != 2 {
			t.Error(n, err)
		}
		d := deskWith(b, first)
		if _, err := d.List(ctx, ann, "shop"); !errors.Is(err, store.ErrListKey) {
			t.Error(err)
		}
		_, err := d.Clear(ctx, ann, "shop", true)
		must(t, err)
		filled(t, b, first, 1)
	})
}
