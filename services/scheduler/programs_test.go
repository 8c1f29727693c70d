package scheduler

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A group's list may come from a program. Each way to fail has a reason of its own.
func TestHostPrograms(t *testing.T) {
	testrun.Long(t, "waits for seconds")
	t.Parallel()
	dir := t.TempDir()
	for name, script := range map[string]string{
		"good":   "#!/bin/sh\necho www.example.com\necho \"$DMONITOR_GROUP.example.com\"\necho ignored >&2\n",
		"failed": "#!/bin/sh\necho half\necho 'no route to the inventory' >&2\nexit 3\n",
		"early":  "#!/bin/sh\necho half\n(sleep 1000; echo other) &\n",
		"large":  "#!/bin/sh\nyes www.example.com | head -c 20000000\n",
		"mode":   "#!/bin/sh\n",
		"plain":  "www.example.com\n",
	} {
		mode := os.FileMode(0o755)
		if name == "mode" {
			mode = 0o644
		}
		if err := os.MkdirAll(filepath.Join(dir, "groups.d", name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, "groups.d", name, "hosts"), []byte(script), mode); err != nil {
			t.Fatal(err)
		}
	}
	p := NewHostPrograms(dir, child.Limits{})
	p.timeout = testrun.Patience()
	if _, ok, _ := p.HostList("groups.d/good/hosts"); ok || len(p.missed) != 1 {
		t.Error("a program has a result before it runs")
	}
	p.RunAll(t.Context())
	if len(p.changed) != 1 {
		t.Error("no change is reported")
	}
	for name, want := range map[string]string{
		"failed": "the program failed (exit status 3): no route to the inventory", "mode": "it is not executable for this user (mode 644); ",
		"early": "which might have printed more",
	} {
		if _, ok, err := p.HostList("groups.d/" + name + "/hosts"); !ok || err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", name, err, want)
		}
	}
	if output, _, err := p.HostList("groups.d/good/hosts"); err != nil || string(output) != "www.example.com\ngood.example.com\n" {
		t.Errorf("output %q, %v", output, err)
	}
	if output, _, err := p.HostList("groups.d/large/hosts"); err != nil || len(output) != confdir.MaxHostList+1 {
		t.Errorf("%d bytes, %v", len(output), err)
	}
	if _, ok, _ := p.HostList("groups.d/plain/hosts"); ok {
		t.Error("a list was run")
	}
	<-p.changed
	if err := os.RemoveAll(filepath.Join(dir, "groups.d", "failed")); err != nil {
		t.Fatal(err)
	}
	p.RunAll(t.Context())
	if _, ok, _ := p.HostList("groups.d/failed/hosts"); ok || len(p.changed) > 0 {
		t.Error("the result of a removed program stays, or the same output counts as a change")
	}
}

// A program that doesn't end is killed, and what it has printed doesn't count.
func TestHostProgramHangs(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.MkdirAll(filepath.Join(dir, "groups.d", "slow"), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "groups.d", "slow", "hosts"), []byte("#!/bin/sh\necho half\nexec sleep 3600\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	p := NewHostPrograms(dir, child.Limits{})
	p.timeout = 2 * time.Second
	p.RunAll(t.Context())
	output, _, err := p.HostList("groups.d/slow/hosts")
	if want := "the program did not end within " + p.timeout.String(); err == nil || err.Error() != want || len(output) > 0 {
		t.Errorf("output %q, %v, want %s", output, err, want)
	}
}

// A program gets the group's hosts once a node has a complete list. The same answer is news only while another node's list is in force.
func TestCompleteLists(t *testing.T) {
	t.Parallel()
	const file = "groups.d/web/hosts"
	r := &rig{T: t, parts: []*part{{dir: t.TempDir()}}}
	r.write(0, file, "#!/bin/sh\necho '# complete'\ncat\n")
	if err := os.Chmod(filepath.Join(r.parts[0].dir, file), 0o755); err != nil {
		t.Fatal(err)
	}
	p := NewHostPrograms(r.parts[0].dir, child.Limits{})
	p.node = "n0"
	complete := events.GroupList{Node: "n0", Group: "web", Complete: time.Now()}
	replaced := complete
	replaced.ReplacedBy = "n1"
	for _, step := range []struct {
		list   events.GroupList
		output string
		isNews bool
	}{{events.GroupList{Node: "n0", Group: "web"}, "", true}, {complete, "a\nb\n", true}, {complete, "a\nb\n", false}, {replaced, "a\nb\n", true}} {
		before := p.Answered(file)
		p.catalog.Store(&events.Catalog{Lists: []events.GroupList{step.list}, Groups: events.Groups{"web": {"b": true, "a": true}}})
		p.RunAll(t.Context())
		output, _, err := p.HostList(file)
		if string(output) != "# complete\n"+step.output || p.Answered(file).After(before) != step.isNews {
			t.Errorf("%+v: the output is %q (%v), from %v after %v", step, output, err, p.Answered(file), before)
		}
	}
	p.catalog.Store(&events.Catalog{Lists: []events.GroupList{complete}, Groups: events.Groups{"web": {"a": true}}})
	for _, step := range []struct {
		after time.Duration
		want  string
	}{{0, "a\nb\n"}, {stillKnownFor + time.Second, "a\n"}} {
		if got, _ := io.ReadAll(p.lastList(file, time.Now().Add(step.after))); string(got) != step.want {
			t.Errorf("%v after b has left, the input is %q", step.after, got)
		}
	}
	own := contribution("n0", "gone")
	if !reflects(events.Catalog{Lists: []events.GroupList{replaced}}, own) || reflects(events.Catalog{Lists: []events.GroupList{complete}}, own) {
		t.Error("a node takes its replaced list for a lost contribution, or the reverse")
	}
}

// A node that has answered last and then died doesn't keep its list in force: the same answer of a live node takes over again.
func TestLiveNodeTakesItsListBack(t *testing.T) {
	testrun.Long(t, "starts a cluster")
	t.Parallel()
	r := newRig(t, 2)
	program := func(i int, group, hosts string) {
		dir := t.TempDir()
		err := errors.Join(os.WriteFile(dir+"/hosts", []byte("#!/bin/sh\nprintf '# complete\\n"+hosts+"\\n'\n"), 0o755),
			os.MkdirAll(r.parts[i].dir+"/groups.d", 0o755), os.Rename(dir, r.parts[i].dir+"/groups.d/"+group))
		if err != nil {
			t.Fatal(err)
		}
	}
	hasOnly := func(host string) bool {
		cat, _ := r.cluster.Bus(0).Catalog(t.Context())
		return len(cat.Groups["web"]) == 1 && cat.Groups.Has("web", host)
	}
	program(0, "web", "www")
	testkit.Eventually(t, "the first list counts", func() bool { return hasOnly("www") })
	program(1, "web", "gone")
	testkit.Eventually(t, "the newer list counts", func() bool { return hasOnly("gone") })
	r.parts[1].stop()
	var added time.Time
	testkit.Eventually(t, "the live node's list counts", func() bool {
		if time.Since(added) > time.Second { // A new program makes all run, long before the next minute.
			added = time.Now()
			program(0, fmt.Sprint("other", added.UnixMilli()), "")
		}
		return hasOnly("www")
	})
}
