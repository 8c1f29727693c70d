package bus_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Each kind of stored message reaches its subscribers, and can be read afterwards.
func TestStoredIsPublishedAndRead(t *testing.T) {
	t.Parallel()
	b, ctx := bustest.New(t, 1).Bus(0), within(t)
	got := make(chan string, 100)
	say := func(what string) { got <- what }
	stop, err := b.Hear(bus.Hearing{
		Presence:    func(p events.Presence) { say("presence of " + p.Node) },
		Uncommitted: func(events.Uncommitted) {}, Told: func(events.Told) {}, ToldAsk: func(events.ToldAsk) {},
		Committed: func(about string) { say("committed " + about) },
		Outage:    func(o events.Outage) { say("outage " + o.ID) },
		Remark:    func(r events.Remark) { say("remark " + r.ID) },
		Silence:   func(s events.Silence) { say("silence " + s.ID) },
		Again:     func() {},
	})
	must(t, err)
	defer stop()
	stopWaiting, err := b.HearWaiting(bus.WaitingNews{
		Stored:    func(w events.Waiting) { say("waiting " + w.Notice.ID) },
		Queued:    func(n events.Notice) { say("queued " + n.ID) },
		Delivered: func(d events.Delivery) { say("delivered " + d.Notice) },
	})
	must(t, err)
	defer stopWaiting()

	c, now := check("www.example.com"), time.Now().UTC()
	o, trouble := opened(c, "n0"), nodeGone("fra")
	n, later := notice(o, "ops@example.com"), notice(o, "later@example.com")
	remark := events.Remark{
		ID: events.RemarkID(o.Outage, events.Acknowledged, 1), Outage: o.Outage, Check: c, Kind: events.Acknowledged, Step: 1, Time: now, By: "ann", Reason: "on it",
	}
	silence := events.Silence{ID: "abcdefgh", Pattern: "www.*", From: now, Until: now.Add(time.Hour), Because: "new firewall", By: "ann"}
	must(t, b.Publish(&events.Presence{Node: "n0", Site: "n0", Version: "v1", Instance: "one", Plugins: []string{"ssh"}}))
	propose(t, b, o, 0)
	_, err = b.ProposeTrouble(ctx, trouble, 0)
	must(t, err)
	must(t, b.PutRemark(ctx, remark))
	must(t, b.PutSilence(ctx, silence))
	must(t, b.PutNotice(ctx, n))
	must(t, b.PutWaiting(ctx, waitingNotice(later, 1)))
	must(t, b.PutDelivery(ctx, delivery(n)))
	must(t, b.PutRound(ctx, events.Round{ID: "r1", Check: c, Verdict: events.Dismissed, Started: now, Ended: now, Agree: 2, Able: 3, Reason: "only a failed", By: "n0"}))
	hour := events.Summary{Period: events.Hour, Check: c, From: now.Truncate(time.Hour).Add(-time.Hour), Up: events.Millis(time.Hour), By: "n0"}
	must(t, b.PutSummaries(ctx, events.Summaries{Period: hour.Period, Part: events.SummaryPart(c), From: hour.From, Checks: []events.Summary{hour}}))

	want := []string{
		"presence of n0", "committed " + events.OutageSubject(o.Event, c), "committed " + events.TroubleSubject(trouble.Event, trouble.TroubleKey),
		"outage " + o.ID, "remark " + remark.ID, "silence " + silence.ID, "queued " + n.ID, "waiting " + later.ID, "delivered " + n.ID,
	}
	var heard []string
	for range want {
		heard = append(heard, receive(t, "what was stored", got))
	}
	slices.Sort(heard)
	slices.Sort(want)
	if !slices.Equal(heard, want) {
		t.Errorf("subscribers got %q\nwant %q", heard, want)
	}

	var read []string
	must(t, b.OutageMessages(ctx, time.Time{}, func(c bus.Committed, data []byte) error {
		if got, err := events.Decode[events.Outage](c.Subject(), data); err != nil || got.ID != c.ID {
			t.Errorf("the log has %s for %s, %v", data, c.ID, err)
		}
		read = append(read, c.ID)
		return nil
	}))
	must(t, b.TroublesOf(ctx, trouble.TroubleKey, time.Time{}, func(c bus.CommittedTrouble) error { read = append(read, c.ID); return nil }))
	must(t, b.Remarks(ctx, time.Time{}, func(r events.Remark) error { read = append(read, r.ID); return nil }))
	must(t, b.Rounds(ctx, time.Time{}, func(r events.Round) error { read = append(read, r.ID); return nil }))
	must(t, b.Summaries(ctx, events.Hour, time.Time{}, func(s events.Summaries) error { read = append(read, s.Checks[0].Check.Host); return nil }))
	silences, err := b.Silences(ctx)
	must(t, err)
	for _, s := range silences {
		read = append(read, s.ID)
	}
	if want := []string{o.ID, trouble.ID, remark.ID, "r1", c.Host, silence.ID}; !slices.Equal(read, want) {
		t.Errorf("read %q\nwant %q", read, want)
	}
	if waiting, err := b.CountWaiting(ctx); err != nil || waiting != 1 {
		t.Errorf("%d notices wait, %v; want 1", waiting, err)
	}
}

// Members report who they are, and every process reports what is wrong with it.
func membersAnswer(t *testing.T, c *bustest.Cluster) {
	var all []bus.Member
	eventually(t, "three members answer, and know each other", func() bool {
		var err error
		all, err = c.Bus(0).AskMembers(within(t))
		names, silent := bus.Listed(all) // each member knows the others by addresses of its own
		known := slices.Sorted(maps.Values(names))
		return err == nil && len(all) == 3 && !slices.Contains(slices.Collect(maps.Values(silent)), true) &&
			slices.Equal(slices.Compact(known), []string{c.Name(0), c.Name(1), c.Name(2)})
	})
	if got := []events.Role{bus.RoleOf(c.Name(1), all), bus.RoleOf("tokyo-1", all)}; !slices.Equal(got, []events.Role{events.RoleMember, events.RoleProber}) {
		t.Errorf("roles %v, want a member and a prober", got)
	}
	sub, err := c.Bus(1).AnswerHealth(func() events.Health { return events.Health{Node: c.Name(1)} })
	must(t, err)
	defer sub.Stop()
	eventually(t, "its health", func() bool {
		health, err := c.Bus(2).AskHealth(within(t))
		return err == nil && len(health) == 1 && health[0].Node == c.Name(1)
	})
	must(t, c.Bus(0).CatchUp(within(t)))
	must(t, c.Options(0).Check())
	if c.Bus(0).Alone() {
		t.Error("one of three members is alone")
	}
	must(t, c.Bus(0).SetNodes(c.Options(0).Nodes)) // the same list

	client, again := c.Client(t), make(chan struct{}, 100)
	client.OnReconnect(func() { again <- struct{}{} })
	must(t, client.Conn().ForceReconnect())
	receive(t, "OnReconnect", again)
}

// A client whose credential is of a removed key is disconnected.
func TestKeyChanged(t *testing.T) {
	t.Parallel()
	var source changing
	source.set(bustest.NewRing(t, key.New()))
	b := bustest.Keyed(t, source.ring.Load).Bus(0)
	reader := connectCreds(t, b, mint(t, source.ring.Load(), events.CredentialReader, "grafana"))
	source.set(bustest.NewRing(t, key.New()))
	b.KeyChanged()
	eventually(t, "the client is disconnected", func() bool { return !reader.IsConnected() })
}
