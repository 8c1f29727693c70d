package setup

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

// A prober's credentials get the time of the nodes, whatever this machine, the prober or a single node thinks.
func TestTimeOfNodes(t *testing.T) {
	dir := t.TempDir()
	ssh := `#!/bin/sh
case "$*" in *unset.test*) now=100;; *fast.test*) now=3000000000;; *right.test*) now=2000000000;; *) now=1900000000;; esac
echo dmonitor-setup now $(echo $now | base64)
`
	if err := os.WriteFile(filepath.Join(dir, "ssh"), []byte(ssh), 0o700); err != nil { //nolint:gosec // It is a program.
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	timeOf := func(nodes ...string) (time.Time, error) {
		s, err := New(Options{Nodes: nodes, Probers: []string{"p.test"}})
		if err != nil {
			t.Fatal(err)
		}
		return s.timeOfNodes(t.Context())
	}
	if now, err := timeOf("unset.test", "fast.test", "right.test"); err != nil || now.Unix() != 2000000000 {
		t.Errorf("got %v, %v", now, err)
	}
	if now, err := timeOf("unset.test"); err == nil {
		t.Errorf("a clock in 1970 gives %v", now)
	}
}
