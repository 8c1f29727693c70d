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

// Pressing 1 acknowledges what the call has named, and then what came later. The page is behind a proxy, with a port and a path.
func TestKeyDuringACall(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		const ann, page = "call/ann", "https://monitor.example.com:8443/tools/"
		ring := bustest.NewRing(t)
		s := newStage(t, Options{Key: func() *key.Ring { return ring }, Settings: func(*events.Catalog, string) (events.ChannelSettings, error) {
			return events.ChannelSettings{Values: map[string]string{"token": twiliotest.Token}}, nil
		}})
		must(t, s.bus.PutContribution(t.Context(), events.Contribution{Node: "n1", Time: time.Now(), Recipients: []events.Recipient{{Address: ann, Edited: time.Now()}}}))
		call := phone.Call{ID: "0123456789abcdef", Dialed: time.Now(), Page: page, Named: 2}
		var all []events.Outage
		for _, host := range []string{"www", "mail", "shop"} {
			c := events.Check{Host: host, Test: "ssh"}
			s.configure(c)
			all = append(all, s.open(c, "refused"))
			call.Outages = append(call.Outages, phone.Outage{ID: all[len(all)-1].Outage, Check: c})
		}
		s.until("/", "shop")
		must(t, store.Calls(s.bus, ann).Put(t.Context(), phone.Log{}.With(call), 0))
		address := func(id string) string {
			return phone.KeyAddress(page, ring.AnswerToken(key.Answer{Recipient: ann, Outage: id, Expires: time.Now().Add(time.Hour)}))
		}
		press := func(address, token, digit string, status int, says string, acknowledged int) (next string) {
			t.Helper()
			code, twiml := twiliotest.Press(t, strings.Replace(address, page, s.srv.URL+"/", 1), strings.Replace(address, ":8443", "", 1), token, digit)
			if code != status || !strings.Contains(twiml, says) {
				t.Fatalf("got %d %s, want %q", code, twiml, says)
			}
			for i, o := range all {
				if is, err := s.bus.FindOutage(t.Context(), o.Outage); err != nil || (is.By != nil && is.By.By == ann) != (i < acknowledged) {
					t.Fatalf("after %q, %s is acknowledged by %+v: %v", says, o.Check, is.By, err)
				}
			}
			if code != http.StatusOK {
				return ""
			}
			return twiliotest.Action(t, twiml)
		}
		own := address(call.ID)
		press(own, "another token", "1", http.StatusForbidden, "not from Twilio", 0)
		press(phone.KeyAddress(page, "x"), twiliotest.Token, "1", http.StatusForbidden, "not from Twilio", 0)
		press(address("fedcba9876543210"), twiliotest.Token, "1", http.StatusOK, "could not be stored", 0)
		again := press(own, twiliotest.Token, "2", http.StatusOK, "another key", 0)
		more := press(again, twiliotest.Token, "1", http.StatusOK, "Acknowledged 2 outages. There is more. S S H on shop is down.", 2)
		press(more, twiliotest.Token, "1", http.StatusOK, "Acknowledged 3 outages. Goodbye.", 3)
		_, err := s.bus.Do(t.Context(), events.Order{By: "bob", Kind: events.OrderUnacknowledge, Check: &all[2].Check}, nil)
		must(t, err)
		press(more, twiliotest.Token, "1", http.StatusOK, "Not acknowledged: 1 outage, because somebody has undone", 2)
	})
}
