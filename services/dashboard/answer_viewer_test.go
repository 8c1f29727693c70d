package dashboard

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone/twiliotest"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A viewer has a link and a call from earlier. They acknowledge only the outage that reaches her through a rota.
func TestAnswerOfAViewer(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		const vera = "call/vera"
		ring, now := bustest.NewRing(t), time.Now()
		s := newStage(t, Options{Key: func() *key.Ring { return ring }, Settings: func(*events.Catalog, string) (events.ChannelSettings, error) {
			return events.ChannelSettings{Values: map[string]string{"token": twiliotest.Token}}, nil
		}})
		must(t, s.bus.PutContribution(t.Context(), events.Contribution{
			Node: "n1", Time: now,
			Recipients: []events.Recipient{{Address: vera, Hosts: []string{"shop"}, Edited: now}, {Address: "rota/db", Hosts: []string{"db"}, Edited: now}},
			Rotas:      []events.Rota{{Name: "db", Turns: []events.Turn{{People: []string{vera}, Window: events.Window{From: now, Until: now.Add(time.Hour)}}}, Edited: now}},
			Logins: events.Logins{People: []events.Person{
				{Name: "vera", Role: events.Viewer, NamedViewer: true, Steps: []events.PersonStep{{To: vera}}, Edited: now},
			}},
		}))
		s.configure(events.Check{Host: "shop", Test: "ssh"}, events.Check{Host: "db", Test: "ssh"})
		shop, db := s.open(events.Check{Host: "shop", Test: "ssh"}, "refused"), s.open(events.Check{Host: "db", Test: "ssh"}, "refused")
		token := func(id string, bundle bool) string {
			return ring.AnswerToken(key.Answer{Recipient: vera, Outage: id, Bundle: bundle, Expires: now.Add(time.Hour)})
		}
		bundleOf := func(all ...events.Outage) string {
			var b events.Bundle
			for _, o := range all {
				b.Outages = append(b.Outages, events.Bundled{Outage: o.Outage, Check: o.Check})
			}
			must(t, s.bus.Bundles().Put(t.Context(), b))
			return token(b.Name(), true)
		}
		s.until(answerPath+token(db.Outage, false), "db/ssh is DOWN", ">Acknowledge as ")

		for _, barred := range []string{token(shop.Outage, false), bundleOf(shop)} {
			for _, request := range [][2]string{{"GET", answerPath}, {"POST", answerPath}, {"POST", remindPath}, {"POST", closePath}} {
				got := s.send(request[0], request[1]+barred, nil)
				if got.code != http.StatusForbidden || !strings.Contains(got.body, "role viewer") || strings.Contains(got.body, "<form") {
					t.Errorf("%v: got %d\n%s", request, got.code, got.body)
				}
			}
		}
		call := phone.Call{ID: "0123456789abcdef", Dialed: time.Now(), Page: s.srv.URL, Named: 1, Outages: []phone.Outage{{ID: shop.Outage, Check: shop.Check}}}
		must(t, store.Calls(s.bus, vera).Put(t.Context(), phone.Log{}.With(call), 0))
		address := phone.KeyAddress(s.srv.URL, token(call.ID, false))
		if _, said := twiliotest.Press(t, address, address, twiliotest.Token, "1"); !strings.Contains(said, "role viewer") {
			t.Errorf("the voice says %s", said)
		}

		if got := s.send(http.MethodPost, answerPath+bundleOf(shop, db), nil); got.code != http.StatusOK || strings.Contains(got.body, "shop") {
			t.Errorf("both: got %d\n%s", got.code, got.body)
		}
		for o, want := range map[*events.Outage]int{&shop: 0, &db: 1} {
			if got, _ := s.acknowledged(*o); got != want {
				t.Errorf("%s has %d remarks, want %d", o.Check, got, want)
			}
		}
	})
}
