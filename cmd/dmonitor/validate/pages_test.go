package validate

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
)

// Without a cluster, nobody knows whether another source has the status page.
func TestAFolderAloneLeavesPagesToOtherSources(t *testing.T) {
	dir := t.TempDir()
	host := filepath.Join(dir, "hosts.d", "db")
	if err := os.MkdirAll(host, 0o750); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"ping": "", "_maintenance": "sun 02:00 for 1h UTC public: Closed.\n"} {
		if err := os.WriteFile(filepath.Join(host, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	checkout, err := Checkout(dir, &proc.Env{})
	if err != nil {
		t.Fatal(err)
	}
	s, _ := confdir.Read(os.DirFS(dir), confdir.Defaults{})
	for how, notes := range map[string][]string{"a checkout": checkout.Notes, "no cluster answers": notesOnPublic(os.DirFS(dir), s, nil, "fra")} {
		got := strings.Join(notes, "\n")
		if strings.Contains(got, "no customer will") || !strings.Contains(got, "unless another source") {
			t.Errorf("%s: %s", how, got)
		}
	}
}
