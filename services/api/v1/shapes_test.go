package v1

import (
	"encoding/json"
	"flag"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/desk/listdesk"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/internal/shape"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var update = flag.Bool("update", false, "add new routes and fields to testdata/shapes")

// The answers keep all fields that are recorded in testdata/shapes, and every route has a record. A route that this test doesn't name gets
// the example of its description.
func TestJSONShapes(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, today := newStage(t), map[string]shape.Shape{}
		s.fill()
		var mu sync.Mutex
		// ask returns the answer to a request. The question is the name of its record.
		ask := func(question, request, body string, refused bool) []byte {
			method, target, _ := strings.Cut(request, " ")
			w := shape.NewWriter()
			New(s.options).ServeHTTP(w, s.request("admin", method, target, body))
			got, err := w.Shape()
			if err != nil || refused != (w.Code >= http.StatusBadRequest) {
				t.Errorf("%s: %d %s(%v)", request, w.Code, w.Body, err)
				return nil
			}
			mu.Lock()
			defer mu.Unlock()
			today[question] = got
			return w.Body.Bytes()
		}

		// These need what an earlier request has made.
		var i customer.Incident
		s.must(json.Unmarshal(ask("POST /incidents", "POST /incidents", `{"page":"shop","title":"Slow"}`, false), &i))
		examples := strings.NewReplacer("{host}/{test}", "new.example.com/ssh", "incidents/{id}", "incidents/"+i.ID, "{update}", i.Entries[0].ID)
		for _, r := range [][2]string{
			{"GET /incidents/{id}"},
			{"POST /incidents/{id}/updates", `{"text":"We look into it."}`},
			{"PUT /incidents/{id}/updates/{update}", `{"text":"Better words"}`},
			{"PUT /checks/{host}/{test}", "timeout: 1s"},
			{"GET /checks/{host}/{test}"},
			{"POST /checks/{host}/{test}/pause"},
			{"POST /checks/{host}/{test}/resume"},
			{"DELETE /checks/{host}/{test}"},
		} {
			ask(r[0], examples.Replace(r[0]), r[1], false)
		}
		var made roster.Outcome
		s.must(json.Unmarshal(ask("POST /oncall/swaps", "POST /oncall/swaps", `{"rota":"ops","person":"operator","for":"1h"}`, false), &made))
		ask("DELETE /oncall/swaps/{id}", "DELETE /oncall/swaps/"+made.Swap.ID, "", false)
		s.must(json.Unmarshal(ask("POST /oncall/absences", "POST /oncall/absences", `{"person":"operator"}`, false), &made))
		ask("DELETE /oncall/absences/{id}", "DELETE /oncall/absences/"+made.Absence.ID, "", false)
		ask("an error", "GET /nowhere", "", true)
		ask("a check that a file defines", "PUT /checks/db1/ssh", "timeout: 2s", true)

		operations := described(t)
		var lists sync.WaitGroup // They wait for nodes, so they wait together.
		for _, r := range slices.DeleteFunc(New(s.options).routes(), func(r route) bool { return today[r.method+" "+r.path] != nil }) {
			question := r.method + " " + r.path
			target, body := example(t, r, operations[question])
			if r.method == http.MethodGet {
				lists.Go(func() { ask(question, r.method+" "+target, body, false) })
			} else {
				ask(question, r.method+" "+target, body, false)
			}
		}
		lists.Wait()
		shape.Check(t, today, *update)
		describesFields(t, today)
	})
}

// fill gives the stage what the examples of the description are about, and a node that is up.
func (s *stage) fill() {
	ctx, now := s.t.Context(), time.Now()
	s.open("db1/ssh", now)
	s.diagnose()
	s.options.Lists = listdesk.New(s.bus, func() *key.Ring { return s.ring }, time.Now)
	s.open("db1/disk-alert-0123456789ab", now)
	s.must(s.bus.PutSilence(ctx, events.Silence{ID: "k7q2m4xa", Pattern: "db1", From: now, Until: now.Add(time.Hour), By: "ann"}))
	s.must(s.bus.PutContribution(ctx, events.Contribution{Node: "pages", Time: now, Pages: []events.StatusPage{{
		Name: "shop", Title: "Shop", Components: []events.Component{{Name: "Web", Checks: []string{"web*"}}},
		Mail: &events.PageMail{SMTPURL: "smtp://mail.example.com", From: "status@example.com", PerMinute: 30},
	}}}))
	go func() {
		for tick := time.Tick(200 * time.Millisecond); ctx.Err() == nil; <-tick {
			_ = s.bus.Publish(&events.Presence{Node: "a", Site: "a", Version: "1", Instance: "i", Format: events.Format, Plugins: []string{"ssh"}}) // The bus closes at the end.
		}
	}()
}
