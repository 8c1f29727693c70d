package channels

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// about returns a notification with these subjects.
func about(channel string, subjects ...events.Subject) events.Notification {
	n := opened(channel)
	for i := range subjects {
		subjects[i].Title = "news"
	}
	n.ID, n.Subjects = fmt.Sprint(subjects), subjects
	return n
}

// record makes the mock of an incident manager accept everything, unless refuse says otherwise, and returns the bodies that it accepted.
func record(m *inbox, refuse func() bool) *[]string {
	var got []string
	m.trouble = func(w http.ResponseWriter, r *http.Request) bool {
		data, _ := io.ReadAll(r.Body)
		m.mu.Lock()
		defer m.mu.Unlock()
		if refuse != nil && refuse() {
			w.WriteHeader(http.StatusTooManyRequests)
			return true
		}
		got = append(got, string(data))
		reply(w, http.StatusAccepted, object{"status": "success", "AlertID": 1})
		return true
	}
	return &got
}

// changes returns what these requests do, in order for each key.
func changes(bodies []string) string {
	var all []string
	for _, b := range bodies {
		var e map[string]any
		json.Unmarshal([]byte(b), &e)
		switch {
		case e["dedup_key"] != nil:
			all = append(all, fmt.Sprint(e["dedup_key"], ":", e["event_action"]))
		case e["action"] == "close":
			all = append(all, fmt.Sprint(e["dedup"], ":resolve"))
		default:
			all = append(all, fmt.Sprint(e["dedup"], ":trigger"))
		}
	}
	slices.SortStableFunc(all, func(a, b string) int { return int(a[0]) - int(b[0]) })
	return strings.Join(all, " ")
}

func TestWholeStory(t *testing.T) {
	type subjects = []events.Subject
	later := began.Add(time.Minute)
	for name, c := range map[string]struct {
		subjects           subjects
		pagerduty, goalert string
	}{
		"the key":              {subjects{{Outage: "o", Incident: "k", Closes: []string{"x"}}}, "k:trigger", "k:trigger"},
		"an acknowledgement":   {subjects{{Kind: "acknowledged", Outage: "o", Incident: "k", Acknowledged: true}}, "k:acknowledge", ""},
		"acknowledged already": {subjects{{Outage: "o", Acknowledged: true}}, "o:trigger o:acknowledge", "o:trigger"},
		"further keys":         {subjects{{Incident: "k", Ends: true, Closes: []string{"x", "y"}}}, "k:resolve x:resolve y:resolve", "k:resolve x:resolve y:resolve"},
		"down again":           {subjects{{Incident: "k", Since: later}, {Incident: "k", Since: began, Ends: true}}, "k:trigger", "k:trigger"},
		"flapping, and steady": {subjects{{Incident: "k", Since: began}, {Incident: "k", Since: later, Ends: true}}, "k:resolve", "k:resolve"},
		"a warning ends":       {subjects{{Kind: "warning", Outage: "b", Incident: "w", Ends: true}}, "w:resolve", "w:resolve"},
	} {
		for channel, want := range map[string]string{"pagerduty": c.pagerduty, "goalert": c.goalert} {
			m, s := start(t, channel)
			got := record(m, nil)
			if _, f := Send(t.Context(), channel, s, about(channel, c.subjects...)); f != nil || changes(*got) != want || !ManagesIncidents(channel) {
				t.Errorf("%s, %s: got %q and %v, want %q", name, channel, changes(*got), f, want)
			}
		}
	}
}

// TestIncidentsKeepTheirReason: also if they are sent together.
func TestIncidentsKeepTheirReason(t *testing.T) {
	for _, channel := range []string{"pagerduty", "goalert"} {
		m, s := start(t, channel)
		got, n := record(m, nil), storm(channel, 6)
		for i := range n.Subjects {
			s := &n.Subjects[i]
			s.Links = map[string]string{"runbook": "https://wiki.example.com/" + s.Host}
			s.Text = "It is DOWN.\n\nWhy: reason of " + s.Host + "\nRunbook: " + s.Links["runbook"]
		}
		if _, f := Send(t.Context(), channel, s, n); f != nil {
			t.Fatal(f)
		}
		for _, s := range n.Subjects {
			if !slices.ContainsFunc(*got, func(b string) bool {
				return strings.Contains(b, `"`+s.Outage+`"`) && strings.Contains(b, "reason of "+s.Host) && strings.Contains(b, s.Links["runbook"])
			}) {
				t.Errorf("%s: %s lacks its reason or runbook in %q", channel, s.Host, *got)
			}
		}
	}
}

// TestStormOverTheLimit: the quota doesn't go to events that the service has, and few requests follow a refusal.
func TestStormOverTheLimit(t *testing.T) {
	m, s := start(t, "pagerduty")
	quota, refused := 0, 0
	got := record(m, func() bool {
		if quota--; quota < 0 {
			refused++
		}
		return quota < 0
	})
	n := storm("pagerduty", 200)
	for i := range n.Subjects {
		n.Subjects[i].Notices = fmt.Sprint("n", i)
	}
	for round := range 4 {
		m.mu.Lock()
		quota, n.ID = 60, fmt.Sprint(round)
		m.mu.Unlock()
		if _, f := Send(t.Context(), "pagerduty", s, n); (f == nil) != (round == 3) {
			t.Fatalf("round %d: got %v", round, f)
		}
	}
	if len(*got) != 200 || refused > 3*2*atOnce {
		t.Errorf("%d events accepted, %d refused", len(*got), refused)
	}
}

// TestSirensEnd: the end stops every siren of its incident, and no other. If that fails, only that is tried again.
func TestSirensEnd(t *testing.T) {
	m, s := start(t, "pushover")
	s.Values = map[string]string{"token": "a", "user": "u", "priority": "2"}
	var ringing [][]string
	messages, busy := 0, true
	m.trouble = func(w http.ResponseWriter, r *http.Request) bool {
		m.mu.Lock()
		defer m.mu.Unlock()
		switch tag := strings.TrimSuffix(path.Base(r.URL.Path), ".json"); {
		case tag == "messages":
			if messages++; r.FormValue("priority") == "2" {
				ringing = append(ringing, strings.Split(r.FormValue("tags"), ","))
			}
		case busy:
			busy = false
			w.WriteHeader(http.StatusBadGateway)
			return true
		case path.Dir(r.URL.Path) == "/1/receipts/cancel_by_tag":
			ringing = slices.DeleteFunc(ringing, func(tags []string) bool { return slices.Contains(tags, tag) })
		}
		reply(w, http.StatusOK, object{"status": 1})
		return true
	}
	steady := []events.Subject{{Kind: "steady", Outage: "o3", Incident: "k", Ends: true, Closes: []string{"a/b,c"}, Notices: "n"}}
	for i, subjects := range [][]events.Subject{
		{{Outage: "k"}},
		{{Kind: "reminded", Outage: "k"}, {Outage: "x"}},
		{{Kind: "flapping", Outage: "o2", Incident: "k"}},
		{{Outage: "a/b,c"}},
		{{Outage: "other"}},
		{{Outage: "handled", Acknowledged: true}},
		steady, steady,
	} {
		if _, f := Send(t.Context(), "pushover", s, about("pushover", subjects...)); (f != nil) != (i == 6) {
			t.Fatalf("message %d: got %v", i, f)
		}
	}
	if fmt.Sprint(ringing) != "[[other]]" || messages != 7 {
		t.Errorf("%d messages; %q still ring", messages, ringing)
	}
}
