package pingsecret

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func job(args ...string) events.Definition {
	args = append(args, "--expect=every 1h")
	return events.Definition{Host: "db", Test: "backup", Plugin: events.BeatPlugin, Args: args}
}

func TestDecide(t *testing.T) {
	secret := []events.Contribution{{Node: "a"}, {Node: "b", Secrets: []events.Secret{{Name: events.BeatSecret}}}}
	otherSecret := []events.Contribution{{Node: "a", Secrets: []events.Secret{{Name: "smtp"}}}}
	check := func(d events.Definition) []events.Contribution {
		return []events.Contribution{{Node: "a", Checks: []events.Definition{d}}}
	}
	sender := func(in events.Inbound) []events.Contribution {
		in.Name = "grafana"
		return []events.Contribution{{Node: "a", Inbound: []events.Inbound{in}}}
	}
	for name, c := range map[string]struct {
		Facts
		want Verdict
	}{
		"a source has it":                       {Facts{Sources: secret, Sure: true}, UseExisting},
		"a source had it when it was read last": {Facts{Sources: secret, Stopped: true}, UseExisting},
		"only this host has it":                 {Facts{OwnFile: true}, UseExisting},
		"the cluster can't be asked":            {Facts{Sources: otherSecret}, RefuseUnsure},
		"a new cluster":                         {Facts{Sources: otherSecret, Sure: true, HasKey: true}, Create},
		"a new node that is stopped":            {Facts{Sure: true, HasKey: true, Stopped: true}, Create},
		"a job needs it":                        {Facts{Sources: check(job()), Sure: true, HasKey: true}, CreateUnlessLost},
		"a job needs it on a stopped node":      {Facts{Sources: check(job()), Sure: true, HasKey: true, Stopped: true}, RefuseStopped},
		"a job needs it, and there is no key":   {Facts{Sources: check(job()), Sure: true, Stopped: true}, Create},
		"a job has an id":                       {Facts{Sources: check(job("--id=x")), Sure: true, HasKey: true}, Create},
		"a sender needs it":                     {Facts{Sources: sender(events.Inbound{}), Sure: true, HasKey: true}, CreateUnlessLost},
		"a sender has its own secret":           {Facts{Sources: sender(events.Inbound{Secret: "own"}), Sure: true, HasKey: true}, Create},
		"a sender has the hash of a key":        {Facts{Sources: sender(events.Inbound{KeyHash: "ab"}), Sure: true, HasKey: true}, Create},
	} {
		if got := Decide(c.Facts); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestWhichChecksNeedTheSecret(t *testing.T) {
	for name, c := range map[string]struct {
		check      events.Definition
		needs, may bool
	}{
		"a heartbeat check":             {job(), true, true},
		"one with an id":                {job("--id=x"), false, false},
		"one that this node can't read": {job("--newer=1"), false, true},
		"another check":                 {events.Definition{Plugin: "ssh"}, false, false},
	} {
		may, _ := CheckMayNeed(c.check, beat.Specs{})
		if needs := CheckNeeds(c.check); needs != c.needs || may != c.may {
			t.Errorf("%s: needs it: %v, may need it: %v", name, needs, may)
		}
	}
}
