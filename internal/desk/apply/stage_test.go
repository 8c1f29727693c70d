package apply

import (
	"archive/tar"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/internal/view/nodes"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// texts are files by path.
type texts map[string]string

func (f texts) with(more texts) texts {
	all := maps.Clone(f)
	maps.Copy(all, more)
	return all
}

// hosts returns the check ssh on n hosts.
func hosts(prefix string, n int, text string) texts {
	all := texts{}
	for i := range n {
		all[fmt.Sprintf("hosts.d/%s%d/ssh", prefix, i)] = text
	}
	return all
}

// tarOf returns a tar file. The content of an entry is its Linkname, unless it is a link.
func tarOf(t testing.TB, entries ...tar.Header) []byte {
	t.Helper()
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	for _, h := range entries {
		text := ""
		if h.Typeflag == 0 {
			text, h.Size, h.Linkname = h.Linkname, int64(len(h.Linkname)), ""
		}
		must(t, w.WriteHeader(&h))
		_, err := w.Write([]byte(text))
		must(t, err)
	}
	must(t, w.Close())
	return out.Bytes()
}

func (f texts) folder(t testing.TB) Folder {
	t.Helper()
	var entries []tar.Header
	for name, text := range f {
		entries = append(entries, tar.Header{Name: name, Linkname: text, Mode: 0o777})
	}
	folder, err := ReadTar(tarOf(t, entries...))
	must(t, err)
	return folder
}

func textsOf(all []files.File) texts {
	out := texts{}
	for _, f := range all {
		if !f.Mode.IsDir() {
			out[f.Path] = string(f.Data)
		}
	}
	return out
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// stage is an Applier on a bus of its own, with the nodes fra and tokyo.
type stage struct {
	Applier
	t *testing.T
}

func newStage(t *testing.T) *stage {
	t.Helper()
	ring := bustest.NewRing(t)
	return &stage{
		t:   t,
		Bus: faketime.Member(t).Bus(0), Node: Node{Name: "fra"}, Key: func() *key.Ring { return ring }, Now: time.Now,
		nodes: []nodes.Node{{Name: "fra", Format: events.Format}, {Name: "tokyo", Format: events.Format, Down: true}},
	}
}

// want applies files as the source git, and checks the outcome and parts of what people read.
func (s *stage) want(r Request, f texts, outcome Outcome, parts ...string) Result {
	s.t.Helper()
	r.Name, r.By, r.Folder = cmp.Or(r.Name, "git"), cmp.Or(r.By, "ann"), f.folder(s.t)
	got, err := s.Apply(s.t.Context(), r)
	must(s.t, err)
	text := fmt.Sprintln(got.Error, got.Problems, got.Notes, got.Conflicts, got.Files)
	if got.Outcome != outcome || slices.ContainsFunc(parts, func(p string) bool { return !strings.Contains(text, p) }) {
		s.t.Fatalf("%s: %swant %s with %q", got.Outcome, text, outcome, parts)
	}
	return got
}

func (s *stage) sources() []events.Contribution {
	s.t.Helper()
	all, err := s.Bus.Sources(s.t.Context())
	must(s.t, err)
	return all
}

// inForce returns the source git, and the files that a reader finds for it.
func (s *stage) inForce() (c events.Contribution, stored []files.File) {
	s.t.Helper()
	for _, one := range s.sources() {
		if one.Node == "git" {
			c = one
		}
	}
	versions := store.NewVersions(s.Bus)
	// Get asks once, and waits two seconds. A busy machine can take longer.
	var h store.History
	var err error
	testkit.Eventually(s.t, "the stream of records answers", func() bool {
		h, err = versions.Get(s.t.Context(), "git")
		return !errors.Is(err, context.DeadlineExceeded)
	})
	must(s.t, err)
	if h = h.Settled(c.Source); h.Newest().Number != c.Source.Version {
		s.t.Fatalf("version %d is in force, and the newest stored one is %d", c.Source.Version, h.Newest().Number)
	}
	stored, err = versions.Files(s.t.Context(), h, c.Source.Version, s.ring())
	must(s.t, err)
	return c, stored
}

// has checks that the stored files are these, and that the checks in force are made of them.
func (s *stage) has(f texts) {
	s.t.Helper()
	c, stored := s.inForce()
	if got := textsOf(stored); !maps.Equal(got, f) {
		s.t.Fatalf("stored: %.300s, want %.300s", fmt.Sprint(got), fmt.Sprint(f))
	}
	read, problems := confdir.Read(treeOf(slices.DeleteFunc(stored, func(f files.File) bool { return f.Mode.IsDir() })), s.Node.ForFiles())
	must(s.t, problems.Err())
	if d := events.Merge([]events.Contribution{c}).Difference(read.Catalog("git")); d.Len() > 0 {
		s.t.Fatalf("%d checks in force are not those of the stored files", d.Len())
	}
}

// onNode publishes files as those of a node.
func (s *stage) onNode(node string, f texts, edited time.Time) {
	s.t.Helper()
	all, _ := dated(f.folder(s.t).files, nil, edited)
	read, problems := confdir.Read(treeOf(all), s.Node.ForFiles())
	must(s.t, problems.Err())
	c, err := source.Compile(source.Folder{Name: node, Snapshot: read}, source.Spelling{}, source.Secrets{Key: s.Key}, edited)
	must(s.t, err)
	must(s.t, s.Bus.PutContribution(s.t.Context(), c))
}
