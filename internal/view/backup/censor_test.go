package backup

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/sent"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// token begins each value that must not be readable.
const token = "k7Qw2Zr9"

var noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func define(host, plugin string, args ...string) events.Definition {
	run := events.Run{Host: host, Test: "api", Plugin: plugin, Args: args, Timeout: events.Millis(time.Second)}
	return events.Definition{Run: run, Interval: events.Millis(time.Minute), Agree: 1, Edited: noon}
}

// withTokens returns a node with tokens in a small source, in one of several pieces, in a stored check, and in the output of an outage.
func withTokens(t *testing.T) *bus.Bus {
	b := faketime.Member(t).Bus(0)
	small := events.Contribution{Node: "small", Time: noon, Checks: []events.Definition{
		define("header.example", "http", "-k", "X-Tenant: "+token+"header"), define("plain.example", "http", "-u", "/health"),
	}}
	large := events.Contribution{Node: "large", Time: noon, Checks: []events.Definition{define("query.example", events.WebPlugin, "--url=/?t="+token+"query")}}
	for i := range 2 * events.MaxMessage / events.MaxNote {
		d := define(fmt.Sprintf("host-%d.example", i), "ping")
		d.Note = strings.Repeat("x", events.MaxNote)
		large.Checks = append(large.Checks, d)
	}
	must(t, b.PutContribution(t.Context(), small))
	must(t, b.PutContribution(t.Context(), large))

	stored := define("body.example", events.WebPlugin, "--url=/", "--body=id="+token+"body")
	_, err := store.NewChecks(b).Update(t.Context(), stored.Check, func(c *store.Check) (store.AuditEntry, error) {
		c.Definition, c.Text = stored, "url: /\nbody: id="+token+"body\n"
		return store.AuditEntry{Time: noon, By: "ann", Action: "added"}, nil
	})
	must(t, err)

	check := small.Checks[0].Check
	id, output := events.OutageID(check, "round"), "unknown tenant "+token+"header and "+token+"body on 'http://a.example/?a=1&old="+token+"removed'"
	_, err = b.Propose(t.Context(), events.Outage{
		ID: events.EventID(id, events.Opened), Outage: id, Event: events.Opened, Check: check, Time: noon, Opened: noon, Agree: 1, Able: 1,
		Votes: []events.NodeVote{{Node: "n0", Site: "n0", Vote: events.Down, Status: events.Fail, Output: output, Time: noon}},
		Round: "round", Reason: "n0 says " + token + "header", By: "n0",
	}, 0)
	must(t, err)
	return b
}

// known is what a node has of the checks.
type known struct {
	checks  map[events.Check]events.Definition
	stored  []store.Check
	outages map[events.Check]bus.Committed
}

func knownBy(t *testing.T, b *bus.Bus) (k known) {
	cat, err := b.WholeCatalog(t.Context())
	must(t, err)
	k.checks = cat.Checks
	k.stored, err = store.NewChecks(b).All(t.Context())
	must(t, err)
	k.outages, err = b.LastOutages(t.Context())
	must(t, err)
	return k
}

// With the key, a restore brings back everything. Without it, no token is in the restored data. The checks that have one are off, and all else
// is there.
func TestOnlyTheKeyShowsWhatChecksSend(t *testing.T) { faketime.Test(t, testOnlyTheKeyShows) }

func testOnlyTheKeyShows(t *testing.T) {
	b, used := withTokens(t), key.New()
	ring, want := bustest.NewRing(t, used), knownBy(t, b)
	censor, err := NewCensor(t.Context(), b)
	must(t, err)
	var file bytes.Buffer
	_, err = b.WriteBackup(t.Context(), &file, bus.Secrecy{Ring: ring, Censor: censor})
	must(t, err)
	restore := func(ring *key.Ring) (data string) {
		data = t.TempDir()
		_, err := bus.RestoreBackup(t.Context(), bytes.NewReader(file.Bytes()), data, ring, zerolog.Nop())
		must(t, err)
		return data
	}

	rotated := bustest.NewRing(t, key.New(), used)
	if got := knownBy(t, bustest.On(t, restore(rotated)).Bus(0)); !reflect.DeepEqual(got, want) {
		t.Errorf("with the key, the restored node differs: %+v, %+v", got.stored, got.outages)
	}

	other := bustest.NewRing(t)
	data := restore(other)
	must(t, filepath.WalkDir(data, func(path string, _ fs.DirEntry, err error) error {
		if content, _ := os.ReadFile(path); bytes.Contains(content, []byte(token)) {
			t.Errorf("%s has a token", path)
		}
		return err
	}))
	got := knownBy(t, bustest.On(t, data).Bus(0))
	for check, d := range want.checks {
		if check.Host == "header.example" || check.Host == "query.example" {
			d.Plugin, d.Args = sent.OffPlugin, nil
		}
		if !reflect.DeepEqual(got.checks[check], d) {
			t.Errorf("without the key, %s is %+v", check, got.checks[check].Run)
		}
	}
	if len(got.stored) != 1 || got.stored[0].Definition.Plugin != sent.OffPlugin {
		t.Errorf("without the key, the stored checks are %+v", got.stored)
	}
	outage := got.outages[events.Check{Host: "header.example", Test: "api"}]
	if len(outage.Votes) != 1 || outage.Votes[0].Output != "unknown tenant *** and *** on 'http://a.example/?***'" {
		t.Errorf("without the key, the outage is %+v", outage)
	}

	contents, err := Read(t.Context(), bytes.NewReader(file.Bytes()), other, zerolog.Nop())
	must(t, err)
	if missing, _ := contents.Needs(other.IDs()); len(missing) != 1 || missing[0].Key != ring.IDs()[0] || !missing[0].Sent {
		t.Errorf("the missing keys are %+v", missing)
	}
}

// A censored message is still JSON, and its names stay, even if a check sends one.
func FuzzCensoredMessage(f *testing.F) {
	f.Add(`say "hi" \ <b>`, "")
	f.Add("https://a.example/?a=1&b=", `\`)
	censor := censorOf([]events.Run{{Plugin: "http", Args: []string{"-u", "/?host=" + token + ".example"}}})
	f.Fuzz(func(t *testing.T, before, after string) {
		vote := events.NodeVote{Node: token + ".example", Output: before + " " + token + ".example " + after}
		data, _ := json.Marshal(vote)
		var got events.NodeVote
		if err := json.Unmarshal(censor.Message("any", data), &got); err != nil || got.Node != vote.Node || strings.Contains(got.Output, vote.Node) {
			t.Errorf("%s has become %+v, %v", data, got, err)
		}
	})
}
