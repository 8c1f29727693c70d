package backtestdesk

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestTheSourceReplacesItsNamesakeAmongTheOthers(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		must(t, s.bus.PutContribution(t.Context(), events.Contribution{Node: "fra", Checks: checksOn("a", "b")}))
		must(t, s.bus.PutContribution(t.Context(), events.Contribution{Node: "git", Checks: checksOn("c", "d", "e")}))
		s.serve(counting)
		p := proposal(events.Contribution{Checks: checksOn("f")})
		r, err := s.ask(t.Context(), p)
		must(t, err)
		if r.Outages != 5 || r.Alerts != 3 || r.Until.Sub(r.From) != p.Since.Ago {
			t.Errorf("%d checks in force and %d proposed, for %s", r.Outages, r.Alerts, r.Until.Sub(r.From))
		}
	})
}

// lastSequences returns how far each stream and each bucket has been written.
func lastSequences(t *testing.T, b *bus.Bus) map[string]uint64 {
	t.Helper()
	js, err := jetstream.New(b.Conn())
	must(t, err)
	all, list := map[string]uint64{}, js.ListStreams(t.Context())
	for info := range list.Info() {
		all[info.Config.Name] = info.State.LastSeq
	}
	must(t, list.Err())
	return all
}

func TestABacktestLeavesOnlyItsEntryInTheAudit(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.serve(counting)
		want := lastSequences(t, s.bus)
		want[events.StreamAudit]++
		_, err := s.ask(t.Context(), proposal(events.Contribution{Checks: checksOn("a"), Source: events.Source{Kind: events.SourceApplied}}))
		must(t, err)
		if got := lastSequences(t, s.bus); !maps.Equal(got, want) {
			t.Errorf("the streams end at\n%v, want\n%v", got, want)
		}
		if all := s.entries(); len(all) != 1 || all[0].Who() != "ann" || all[0].What() != "tried files for git: since 30d" {
			t.Errorf("the audit has %+v", all)
		}
	})
}

func TestASourceAndAReportMayBeLargerThanAMessage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		var source events.Contribution
		for i := range 10_000 {
			d := checksOn(fmt.Sprint("host", i))[0]
			d.Note = strings.Repeat("n", events.MaxMessage/10_000)
			source.Checks = append(source.Checks, d)
		}
		long := strings.Repeat("ü", events.MaxMessage)
		s.serve(func(_ *backtest.History, _, proposed events.Catalog, _ func() error) (backtest.Report, error) {
			return backtest.Report{Alerts: len(proposed.Checks), Unknown: []backtest.Remark{{Text: long}}}, nil
		})
		r, err := s.ask(t.Context(), proposal(source))
		must(t, err)
		if r.Alerts != 10_000 || r.Unknown[0].Text != long {
			t.Errorf("%d checks and %d bytes have arrived", r.Alerts, len(r.Unknown[0].Text))
		}
	})
}

func TestAReportBeyondTheLimitIsRefused(t *testing.T) {
	t.Parallel()
	huge := backtest.Report{Unknown: []backtest.Remark{{Text: strings.Repeat("x", mostAnswer)}}}
	if _, err := decodeAnswer(Server{Node: "fra"}.encode(&huge, nil)); err == nil || !strings.Contains(err.Error(), "fra: the result has more than 32 MiB") {
		t.Error(err)
	}
}

// The same source is in force and proposed. So the two catalogs are the same, too, although secrets are left out.
func TestNoSecretTravelsOrReachesTheRuns(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		p := proposal(events.Contribution{
			Channels: []events.Recipient{{Address: "slack/ops", Sealed: "hunter2"}},
			Secrets:  []events.Secret{{Name: "db", Sealed: "hunter2"}},
			Inbound:  []events.Inbound{{Name: "prometheus", KeyHash: "hunter2"}},
		})
		must(t, p.Source.Normalize())
		must(t, s.bus.PutContribution(t.Context(), p.Source))
		s.serve(func(_ *backtest.History, inForce, proposed events.Catalog, _ func() error) (backtest.Report, error) {
			if seen := fmt.Sprint(inForce, proposed); strings.Contains(seen, "hunter2") || !reflect.DeepEqual(inForce, proposed) {
				t.Errorf("the runs see %s", seen)
			}
			if proposed.Recipient("slack/ops").Sealed == "" {
				t.Error("the channel seems to have no settings")
			}
			return backtest.Report{}, nil
		})
		heard, err := s.bus.Conn().SubscribeSync(">")
		must(t, err)
		_, err = s.ask(t.Context(), p)
		must(t, err)
		pieces := 0
		for msg, err := heard.NextMsg(0); err == nil; msg, err = heard.NextMsg(0) {
			isStored := msg.Header.Get(jetstream.StreamHeader) != "" // The mailer reads the configuration in force, as it always does.
			if bytes.Contains(msg.Data, []byte("hunter2")) && !isStored {
				t.Errorf("on %s: %s", msg.Subject, msg.Data)
			}
			if bytes.Contains(msg.Data, []byte("slack/ops")) && !isStored {
				pieces++
			}
		}
		if pieces != 1 || p.Source.Channels[0].Sealed != "hunter2" {
			t.Errorf("the source was heard %d times, and is now %+v", pieces, p.Source)
		}
	})
}

func TestPlacesGetTheLinesOfTheFiles(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		want := []backtest.Place{
			{File: "hosts.d/a/ssh", Key: "recipients", Line: 3},
			{File: "hosts.d/a/ssh", Key: "remind"},
			{File: "hosts.d/a/ssh", Line: 1},
			{File: "hosts.d/b/ssh", Key: "recipients", Line: 2},
			{File: "people.d/ann", Key: "notify", Line: 4},
			{File: "people.d/gone"},
			{File: "people.d"},
		}
		s.serve(func(*backtest.History, events.Catalog, events.Catalog, func() error) (backtest.Report, error) {
			places := slices.Clone(want)
			for i := range places {
				places[i].Line = 0
			}
			return backtest.Report{Unknown: []backtest.Remark{{Places: places}}}, nil
		})
		p := proposal(events.Contribution{})
		p.Files = fstest.MapFS{
			"hosts.d/a/ssh": {Data: []byte("# remind: 1h\nagree: 1\nrecipients: [a@example.com]\n")},
			"hosts.d/b/ssh": {Data: []byte("{\n  \"recipients\": [\"a@example.com\"]\n}\n")},
			"people.d/ann":  {Data: []byte("role: viewer\r\n# notify: [old]\r\n\r\nnotify: [a@example.com]\r\n")},
		}
		r, err := s.ask(t.Context(), p)
		must(t, err)
		if got := r.Unknown[0].Places; !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	})
}

func TestWithoutAMailerThereIsNoReport(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.wantError("no mailer answers; is a node with dmonitor run up?")
	})
}

// A mailer that doesn't know a new setting would find no difference.
func TestAMailerRefusesANewerAsker(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.serve(counting)
		p := proposal(events.Contribution{})
		_, err := s.ask(t.Context(), p)
		must(t, err)
		source, err := json.Marshal(p.Source)
		must(t, err)
		data, err := s.converse(t.Context(), request{Format: events.Format + 1, Since: p.Since}, source)
		must(t, err)
		if _, err := decodeAnswer(data); err == nil || !strings.Contains(err.Error(), "finish the upgrade") {
			t.Error(err)
		}
	})
}

func TestOnlyNodesMayAskOrListen(t *testing.T) {
	t.Parallel()
	for _, kind := range events.CredentialKinds {
		publish, subscribe := events.Rights(kind, "ann")
		covers := func(pattern string) bool {
			start, _, isPattern := strings.Cut(strings.ReplaceAll(pattern, "*", ">"), ">")
			return pattern == subject || isPattern && strings.HasPrefix(subject, start)
		}
		if may := slices.ContainsFunc(slices.Concat(publish, subscribe), covers); may != (kind == events.CredentialNode) {
			t.Errorf("%s: %t", kind, may)
		}
	}
}

func TestAStoppedBusIsAnError(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := faketime.Member(t)
		s := stageOn(t, c.Client(t))
		c.Stop(0)
		if r, err := s.ask(context.Background(), proposal(events.Contribution{})); r != nil || err == nil || !strings.Contains(err.Error(), "no majority") {
			t.Errorf("%v, %v", r, err)
		}
	})
}
