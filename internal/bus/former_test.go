package bus_test

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// contributors returns the nodes that have a configuration on the bus.
func contributors(t *testing.T, b *bus.Bus) (names []string) {
	t.Helper()
	all, err := b.Contributions(within(t))
	must(t, err)
	for _, c := range all {
		names = append(names, c.Node)
	}
	slices.Sort(names)
	return names
}

// When a data folder comes back under another node name, the configuration of the old name is deleted. Those of other nodes
// stay, whether they are up or not. So does that of the old name if another node has it by now.
func TestFormerNames(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	open := func(node string) *bus.Bus {
		return openReady(t, bus.Options{Node: node, Data: data, ClientListen: "127.0.0.1:0"})
	}
	b := open("one")
	if f := b.Former(); len(f) > 0 {
		t.Errorf("a new folder had the names %v", f)
	}
	must(t, b.PutContribution(within(t), contribution("one", "scrapped.example.com")))
	must(t, b.PutContribution(within(t), contribution("absent", "a.example.com")))
	must(t, b.Close(within(t)))

	b = open("two")
	if f := b.Former(); len(f) != 1 || f["one"].IsZero() {
		t.Errorf("former names %v, want one", f)
	}
	must(t, b.PutContribution(within(t), contribution("two", "b.example.com")))
	watching, stop := context.WithCancel(within(t))
	done := make(chan struct{})
	go func() { defer close(done); b.DropFormer(watching, func() {}) }()
	eventually(t, "the old name's configuration is dropped", func() bool { return slices.Equal(contributors(t, b), []string{"absent", "two"}) })
	eventually(t, "another node that gets the old name is missed like any other", func() bool {
		must(t, b.Publish(&events.Presence{Node: "one", Site: "one", Version: "v1", Instance: "other", Plugins: []string{"ssh"}}))
		return len(b.Former()) == 0
	})
	stop()
	<-done
	must(t, b.PutContribution(within(t), contribution("one", "new.example.com")))
	must(t, b.Close(within(t)))

	b = open("two")
	b.DropFormer(within(t), func() {})
	if got := contributors(t, b); !slices.Equal(got, []string{"absent", "one", "two"}) {
		t.Errorf("after a restart there are %v: the name is another node's", got)
	}
	must(t, b.Close(within(t)))
}

// If another node has the former name when this one starts, its configuration stays.
func TestFormerNameOfAnother(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	b := openReady(t, bus.Options{Node: "one", Data: data, ClientListen: "127.0.0.1:0"})
	must(t, b.PutContribution(within(t), contribution("one", "a.example.com")))
	must(t, b.Close(within(t)))
	b = openReady(t, bus.Options{Node: "two", Data: data, ClientListen: "127.0.0.1:0"})
	ctx, stop := context.WithCancel(within(t))
	done := make(chan struct{})
	go func() { // The other node announces itself until this node knows it.
		defer close(done)
		for len(b.Former()) > 0 && ctx.Err() == nil {
			_ = b.Publish(&events.Presence{Node: "one", Site: "one", Version: "v1", Instance: "other", Plugins: []string{"ssh"}})
			time.Sleep(events.PresenceInterval / 10)
		}
		stop()
	}()
	b.DropFormer(ctx, func() {})
	<-done
	if got := contributors(t, b); !slices.Equal(got, []string{"one"}) {
		t.Errorf("there are %v: the configuration of a node that is there was dropped", got)
	}
	must(t, b.Close(within(t)))
}

// If the file can't be read, only the old name is lost.
func TestBrokenNames(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	must(t, os.WriteFile(filepath.Join(data, "names.json"), []byte("{"), 0o600))
	b := openReady(t, bus.Options{Node: "one", Data: data, ClientListen: "127.0.0.1:0"})
	if f := b.Former(); len(f) > 0 {
		t.Errorf("former names %v", f)
	}
	must(t, b.Close(within(t)))
}
