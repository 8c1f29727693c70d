package oncall

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	night = time.Date(2026, 11, 10, 3, 0, 0, 0, time.UTC)
	disk  = events.Check{Host: "db", Test: "disk"}
	off   = []string{"off"}
)

// window returns a window whose times are hours after night.
func window(from, until int) []events.Window {
	return []events.Window{{From: night.Add(time.Duration(from) * time.Hour), Until: night.Add(time.Duration(until) * time.Hour)}}
}

// withAlert has the alert disk of the sender prometheus. The step of ann is ntfy/ann, and she is in the rota ops with bob@x.
func withAlert(sender events.Inbound, files ...events.Recipient) events.Catalog {
	return events.Catalog{
		Recipients: files,
		Inbound:    map[string]events.Inbound{"prometheus": sender},
		Alerts:     map[events.Check]events.Reported{disk: {By: "prometheus", Alert: events.Alert{Severity: "high"}}},
		Logins:     events.Logins{People: []events.Person{{Name: "ann", Steps: []events.PersonStep{{To: "ntfy/ann"}}}}},
		Rotas:      map[string]events.Rota{"ops": {Name: "ops", Turns: []events.Turn{{People: []string{"person/ann", "bob@x"}}}}},
	}
}

func sendsTo(recipients ...string) events.Inbound { return events.Inbound{Recipients: recipients} }

// An operator gets the digest by default, but not on a channel that makes a noise. An incident manager takes no digest.
func TestWhoTakesWarnings(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		address    string
		file, mode events.WarningMode
		takes      bool
	}{
		{"ops@x", "", events.WarningsDaily, true},
		{"ops@x", events.WarningsOff, events.WarningsOff, false},
		{"call/ops", "", events.WarningsOff, false},
		{"pushover/ops", "", events.WarningsDaily, true}, // It may be the only recipient, and a digest is no siren.
		{"call/ops", events.WarningsDaily, events.WarningsDaily, true},
		{"pagerduty/ops", events.WarningsNow, events.WarningsNow, true},
		{"pagerduty/ops", events.WarningsDaily, events.WarningsDaily, false},
		{"goalert/ops", events.WarningsDaily, events.WarningsDaily, false},
	} {
		r := events.Recipient{Address: c.address, Operator: true, Warnings: c.file}
		if mode, takes := WarningMode(r), TakesWarnings(r); mode != c.mode || takes != c.takes {
			t.Errorf("%s with %q: the mode is %q, and takes is %t", c.address, c.file, mode, takes)
		}
	}
}

// The warning of an alert goes to those of its recipients that take warnings, or else to the operators. A detour has a reason.
func TestWhereAWarningGoes(t *testing.T) {
	t.Parallel()
	type files = []events.Recipient
	operator := events.Recipient{Address: "ops@x", Hosts: off, Operator: true}
	asks := func(address string, hosts ...string) events.Recipient {
		return events.Recipient{Address: address, Hosts: hosts, Warnings: events.WarningsNow}
	}
	left := asks("db@x")
	left.When = window(-2, -1)
	const nobodyTakes = "no file in alert.d takes the warnings for "
	for name, c := range map[string]struct {
		sender         events.Inbound
		files          files
		warned, detour string
	}{
		"the sender names her":   {sendsTo("db@x"), files{asks("db@x", "off"), asks("web@x"), operator}, "db@x", ""},
		"her hosts match":        {sendsTo(), files{asks("db@x", "db"), asks("web@x", "www"), operator}, "db@x", ""},
		"her step asks for them": {sendsTo("person/ann"), files{asks("ntfy/ann", "off"), operator}, "ntfy/ann", ""},
		"nobody is wanted":       {events.Inbound{NoRecipients: true}, files{asks("db@x"), operator}, "", ""},
		"her hours are over":     {sendsTo("db@x"), files{left, operator}, "", "the hours in the files of its recipients are over"},
		"there is nobody":        {sendsTo(), nil, "", "it has no recipients, and there is no operator"},
		"her file asks for none": {sendsTo("db@x"), files{{Address: "db@x"}, asks("web@x"), operator}, "ops@x", nobodyTakes + "db@x, so they go to the operators"},
		"to be a step is no wish": {
			sendsTo("person/ann"),
			files{{Address: "ntfy/ann", Hosts: off, Operator: true}, operator},
			"ntfy/ann, ops@x", nobodyTakes + "person/ann, so they go to the operators",
		},
		"no operator either": {
			sendsTo("db@x"), nil, "",
			nobodyTakes + `db@x, and no operator takes any; write "warnings: daily" into alert.d/db@x (into a new file also "hosts: off")`,
		},
		"an incident manager has no digest": {
			sendsTo("goalert/db"), nil, "",
			nobodyTakes + `goalert/db, and no operator takes any; write "warnings: now" into alert.d/goalert/db (into a new file also "hosts: off")`,
		},
	} {
		catalog := withAlert(c.sender, c.files...)
		if got := strings.Join(AsConfigured(Warned(catalog, disk, night)), ", "); got != c.warned {
			t.Errorf("%s: %q are warned, want %q", name, got, c.warned)
		}
		if got := WarningDetour(catalog, disk, night); got != c.detour {
			t.Errorf("%s: the detour is %q, want %q", name, got, c.detour)
		}
	}
}

// A warning waits for the warning hours, and then for the recipient's hours. Hours that are over for good don't count.
func TestWhenAWarningGoes(t *testing.T) {
	t.Parallel()
	const now = events.WarningsNow
	for name, c := range map[string]struct {
		file events.Recipient
		want string
	}{
		"daily":             {events.Recipient{Warnings: events.WarningsDaily}, "in the digest, on working days at 08:00"},
		"now":               {events.Recipient{Warnings: now}, "at once"},
		"warning hours":     {events.Recipient{Warnings: now, WarningHours: window(5, 9)}, "at 08:00, when its hours begin"},
		"both hours":        {events.Recipient{Warnings: now, WarningHours: window(5, 9), When: window(6, 9)}, "at 09:00, when its hours begin"},
		"the one is over":   {events.Recipient{Warnings: now, WarningHours: window(5, 9), When: window(-2, -1)}, "at 08:00, when its hours begin"},
		"the other is over": {events.Recipient{Warnings: now, WarningHours: window(-2, -1), When: window(-2, 1)}, "at once"},
	} {
		if got := WarnedWhen(c.file, night, func(at time.Time) string { return at.Format("15:04") }); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
	if got := WarningHoursBegin(events.Recipient{WarningHours: window(-2, -1)}, night); !got.Equal(night) {
		t.Errorf("warning hours that are over begin at %v", got)
	}
}
