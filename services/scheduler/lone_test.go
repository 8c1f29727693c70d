package scheduler

import (
	"sync"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/testkit"
)

func TestCheckIsLoneUnlessItsFileAsksForOneNode(t *testing.T) {
	t.Parallel()
	r := &rig{T: t, cluster: bustest.New(t, 1), parts: []*part{{dir: t.TempDir()}}}
	r.write(0, "hosts.d/forgotten/ssh", "interval: 1m\n")
	r.write(0, "hosts.d/wanted/ssh", "agree: 1\n")
	b := r.cluster.Bus(0)
	s, err := New(Options{Bus: b, Node: "n0", Dir: r.parts[0].dir, Defaults: confdir.Defaults{Agree: 1}})
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() { _ = s.Run(t.Context()) })
	var lone []events.Definition
	testkit.Eventually(t, "a check is lone", func() bool {
		for _, node := range []string{"n0", "n1"} {
			_ = b.Publish(&events.Presence{Node: node, Site: node, Instance: "a", Format: events.Format})
		}
		lone, _ = s.findLone(t.Context())
		return len(lone) > 0
	})
	if len(lone) != 1 || lone[0].Host != "forgotten" {
		t.Errorf("lone are %v", lone)
	}
}
