//go:build upgrade

package upgrade

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/emersion/go-smtp"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/testkit"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// root is the top of the repository.
const root = "../.."

// The commits that released the formats of stored data and messages.
const (
	format1 = "244e19c"
	format2 = "74aaddf"
)

// formats has all of them, the oldest first.
var formats = []string{format1, format2}

// eachFormat runs a parallel subtest for each released format.
func eachFormat(t *testing.T, test func(t *testing.T, commit string)) {
	t.Helper()
	for i, commit := range formats {
		t.Run(fmt.Sprintf("format%d", i+1), func(t *testing.T) {
			t.Parallel()
			test(t, commit)
		})
	}
}

// TestBuildFormats builds today's program and the released ones, so that later tests need no compiler beside their nodes.
func TestBuildFormats(t *testing.T) {
	rig.Binary(t)
	for _, commit := range formats {
		releasedBinary(t, commit)
	}
}

// building lets one test build at a time, so that the others find the result.
var building sync.Mutex

// releasedBinary returns the path of a commit's program. It is built from the repository's history, unless an earlier run has done that.
func releasedBinary(t *testing.T, commit string) string {
	t.Helper()
	binary, err := filepath.Abs(filepath.Join(root, ".cache", "releases", commit+"-"+runtime.Version()+"-"+runtime.GOARCH, "dmonitor"))
	must(t, err)
	building.Lock()
	defer building.Unlock()
	if _, err := os.Stat(binary); err == nil {
		return binary
	}
	must(t, os.MkdirAll(filepath.Dir(binary), 0o755))
	partial := fmt.Sprintf("%s.%d", binary, os.Getpid()) // Another process must not find half a program.
	must(t, testkit.Build(partial, filepath.Join(releasedTree(t, commit), "cmd", "dmonitor"), "."))
	must(t, os.Rename(partial, binary))
	return binary
}

// releasedTree returns a temporary folder with the files of a commit.
func releasedTree(t *testing.T, commit string) string {
	t.Helper()
	tree := t.TempDir()
	archive := exec.Command("sh", "-c", `git -C "$1" archive "$2" | tar -x -C "$3"`, "sh", root, commit, tree)
	if out, err := archive.CombinedOutput(); err != nil {
		t.Fatalf("take %s out of the history: %v\n%s", commit, err, out)
	}
	return tree
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Nodes of the first release have notices that wait for a retry. They are sent after the last node is upgraded, and so are
// notices that old and new nodes had waiting at the same time: each once, and those whose outage has ended by then in one
// message.
func TestWaitingNoticesSurviveTheUpgrade(t *testing.T) {
	t.Parallel()
	s := newStageOf(t, releasedBinary(t, format1), 3, "DMONITOR_GRACE=1h", "over.example", "old.example", "mixed.example", "new.example")
	var away atomic.Bool
	away.Store(true)
	var refused atomic.Int32
	s.post.Watch(func(step rig.Step, _ *rig.Letter) error {
		if step == rig.Content && away.Load() {
			refused.Add(1)
			return &smtp.SMTPError{Code: 451, EnhancedCode: smtp.EnhancedCode{4, 3, 0}, Message: "not now"}
		}
		return nil
	})
	goes := func(change func(), name string) {
		before := refused.Load()
		change()
		rig.Until(t, "the mail server refuses the notices about "+name, func() bool { return refused.Load() >= before+int32(len(recipients)) })
	}
	goesDown := func(name string) { goes(s.hosts[name].Down, name) }
	goesDown("over.example")
	goes(func() {
		if err := s.hosts["over.example"].Up(); err != nil {
			t.Fatal(err)
		}
		rig.Until(t, "the outage is over", func() bool {
			return slices.ContainsFunc(s.history(0), func(o events.Outage) bool { return o.Event == events.Closed })
		})
	}, "over.example")
	goesDown("old.example")
	s.replace(0, "")
	goesDown("mixed.example")
	s.replace(1, "")
	s.replace(2, "")
	goesDown("new.example")
	away.Store(false)
	rig.Until(t, "everybody was notified of everything", func() bool {
		for name := range s.hosts {
			for _, to := range recipients {
				if s.mentions(name, to) < 1 {
					return false
				}
			}
		}
		return true
	})
	s.finished(0)
	for name := range s.hosts {
		for _, to := range recipients {
			if n := s.mentions(name, to); n != 1 {
				t.Errorf("%s was notified of %s %d times: %s", to, name, n, strings.Join(s.subjects(), "; "))
			}
		}
	}
}
