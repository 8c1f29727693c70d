package prober

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

// TestAPluginThatCannotWorkIsNotOffered: the node reports that from its first presence on, and abstains until the plugin works.
func TestAPluginThatCannotWorkIsNotOffered(t *testing.T) {
	t.Parallel()
	s := &stage{
		t: t, bus: bustest.New(t, 1).Bus(0), dir: t.TempDir(),
		results: make(chan events.Result, 1000), presence: make(chan events.Presence, 1000),
	}
	s.plugin("web", "echo FAIL no answer")
	s.plugin("web.selftest", "[ -e "+s.dir+"/library ] && echo OK || echo FAIL no library")
	s.subscribe()
	var log testkit.Log
	p, err := New(Options{Bus: s.bus, Node: "tokyo", Site: "japan", PluginDirs: []string{s.dir}, Log: zerolog.New(&log)})
	if err != nil {
		t.Fatal(err)
	}
	p.retestAfter = 50 * time.Millisecond
	ended := make(chan error, 1)
	go func() { ended <- p.Run(t.Context()) }() // t's context ends before its clean-ups
	t.Cleanup(func() {
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})

	pr := s.nextPresence()
	if len(pr.Plugins) != 0 || len(pr.Withheld) != 1 || pr.Withheld[0].Plugin != "web" || !strings.Contains(pr.Withheld[0].Why, "no library") {
		t.Errorf("its first word: %+v", pr)
	}
	s.job("one", "web", time.Minute)
	if r := s.result("one"); r.Status != events.Unknown || !strings.HasPrefix(r.Output, Withheld) || !strings.Contains(r.Output, "no library") {
		t.Errorf("%s %q: want it to abstain", r.Status, r.Output)
	}
	if n := strings.Count(log.String(), "check_web does not work on this node"); n != 1 {
		t.Errorf("logged %d times:\n%s", n, log.String())
	}
	if err := os.WriteFile(filepath.Join(s.dir, "library"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for !slices.Contains(pr.Plugins, "web") {
		pr = s.nextPresence()
	}
	if len(pr.Withheld) != 0 || !strings.Contains(log.String(), "works on this node again") {
		t.Errorf("%+v\n%s", pr, log.String())
	}
	s.job("two", "web", time.Minute)
	if r := s.result("two"); r.Status != events.Fail {
		t.Errorf("%s %q: the check should have run", r.Status, r.Output)
	}
}

// TestLimits: the defaults grow with the machine and with DMONITOR_CONCURRENCY. The environment overrides them, also with 0.
func TestLimits(t *testing.T) {
	for _, c := range []struct {
		environ           []string
		gib               uint64
		memory, processes uint64
	}{
		{nil, 0, 1 << 30, 32 * 80},
		{nil, 16, 1 << 30, 32 * 80},
		{nil, 64, 4 << 30, 32 * 80}, // a Java runtime reserves 1 GiB there at once
		{[]string{"DMONITOR_CONCURRENCY=200"}, 1, 1 << 30, 32 * 250},
		{[]string{"DMONITOR_CONCURRENCY=1"}, 1, 1 << 30, 1024},
		{[]string{"DMONITOR_CONCURRENCY=200", "DMONITOR_PLUGIN_MEMORY=100", "DMONITOR_PLUGIN_PROCESSES=50"}, 64, 100 << 20, 50},
		{[]string{"DMONITOR_PLUGIN_MEMORY=0", "DMONITOR_PLUGIN_PROCESSES=0"}, 64, 0, 0},
	} {
		e, err := proc.Load(c.environ, "here")
		if got := Limits(&e, c.gib<<30); err != nil || got.Memory != c.memory || got.Processes != c.processes || got.Files != 1024 {
			t.Errorf("%v, %d GiB: %+v, %v", c.environ, c.gib, got, err)
		}
	}
	p, err := New(Options{Bus: bustest.New(t, 1).Bus(0), Node: "n", PluginDirs: []string{"/"}, Concurrency: 200})
	if err != nil || p.o.Limits.Processes != 32*250 {
		t.Errorf("%v: by default %+v", err, p.o.Limits)
	}
	if child.MachineMemory() < 1<<26 {
		t.Errorf("this machine has %d bytes of memory", child.MachineMemory())
	}
}

// apply accepts any arguments for a plugin that a node has replaced.
func TestPresenceNamesPluginsThatReplaceIncludedOnes(t *testing.T) {
	t.Parallel()
	s := &stage{t: t, dir: t.TempDir()}
	s.plugin("http", "echo OK")
	s.plugin("queue", "echo OK")
	shipped := &stage{t: t, dir: t.TempDir()}
	program := filepath.Join(shipped.dir, "dmonitor-plugins")
	shipped.plugin("ssh", "echo OK")
	err := os.Rename(filepath.Join(shipped.dir, "check_ssh"), program)
	for _, name := range []string{"check_http", "check_ssh"} {
		err = errors.Join(err, os.Symlink(program, filepath.Join(shipped.dir, name)))
	}
	if err != nil {
		t.Fatal(err)
	}
	if got := (plugin.Finder{Dirs: []string{s.dir, shipped.dir}}).Replaced(); !slices.Equal(got, []string{"http"}) {
		t.Errorf("%q", got)
	}
}
