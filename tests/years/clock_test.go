//go:build years

package years

import (
	"encoding/binary"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// TestBuild only fills Go's cache. Every package depends on time, so the first build takes minutes.
func TestBuild(t *testing.T) { build(t) }

// build returns a dmonitor whose wall clock a test can set.
func build(t *testing.T) string {
	t.Helper()
	root, err := exec.CommandContext(t.Context(), "go", "env", "GOROOT").Output()
	must(t, err)
	folder, work := filepath.Join(strings.TrimSpace(string(root)), "src", "time"), t.TempDir()
	source, err := os.ReadFile(filepath.Join(folder, "time.go"))
	must(t, err)
	before, after, found := strings.Cut(string(source), "\nfunc Now() Time {")
	if !found {
		t.Fatalf("%s/time.go no longer has time.Now", folder)
	}
	rig.Write(t, filepath.Join(work, "time.go"), before+"\nfunc machineNow() Time {"+after)
	added, err := filepath.Abs("testdata/offset.go.txt")
	must(t, err)
	overlay, err := json.Marshal(map[string]map[string]string{"Replace": {
		filepath.Join(folder, "time.go"):   filepath.Join(work, "time.go"),
		filepath.Join(folder, "offset.go"): added,
	}})
	must(t, err)
	rig.Write(t, filepath.Join(work, "overlay.json"), string(overlay))

	program := filepath.Join(work, "dmonitor")
	cmd := exec.CommandContext(t.Context(), "go", "build", "-trimpath", "-gcflags=all=-dwarf=false", "-ldflags=-s -w",
		"-overlay", filepath.Join(work, "overlay.json"), "-o", program, "github.com/dmonitor/dmonitor/cmd/dmonitor")
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("build dmonitor: %v\n%s", err, out)
	}
	return program
}

// clock is the wall clock of a node, and of the commands that a test runs there.
type clock struct {
	t    *testing.T
	file *os.File
}

func newClock(t *testing.T, n *rig.Node) clock {
	t.Helper()
	file, err := os.Create(filepath.Join(t.TempDir(), "clock"))
	must(t, err)
	t.Cleanup(func() { file.Close() })
	n.Set("YEARS_CLOCK", file.Name())
	c := clock{t, file}
	c.set(0)
	return c
}

// set makes the clock differ from the machine's, at once.
func (c clock) set(ahead time.Duration) {
	c.t.Helper()
	_, err := c.file.WriteAt(binary.NativeEndian.AppendUint64(nil, uint64(ahead/time.Second)), 0) //nolint:gosec // It is read as signed.
	must(c.t, err)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
