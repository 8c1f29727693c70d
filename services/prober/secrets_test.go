package prober

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

func TestRunWithSecrets(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "check_queue"), []byte("#!/bin/sh\necho FAIL $1 $DMONITOR_SECRET_SHOP $DMONITOR_SECRET_PING\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	r, err := plugin.NewRunner(plugin.Options{Dirs: []string{dir}, Node: "here"})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	p := &Prober{runner: r, o: Options{
		Secrets: func(name string) (events.SecretValue, error) {
			if name == "absent" {
				return events.SecretValue{}, errors.New("it is elsewhere")
			}
			return events.NewSecretValue("geheim"), nil
		},
	}}
	for _, c := range []struct{ host, head, want string }{
		{"web", "queue:shop", "fail: FAIL web ***"},
		{"web", "queue:shop@10.0.0.2", "fail: FAIL 10.0.0.2 ***"},
		{"db", "queue:shop,absent", "unknown: not run: it is elsewhere"},
		{"db", "queue:ping", "unknown: not run: no check may use the secret ping"},
		{"db", "queue:../cluster.key", "unknown: the plugin name dmonitor-secrets is reserved, and this node has nothing to run for it"},
	} {
		a := p.run(t.Context(), events.Run{
			Host: c.host, Test: "queue", Plugin: events.SecretsPlugin, Args: []string{c.head}, Timeout: events.Millis(time.Minute),
		})
		if got := string(a.Status) + ": " + a.Output; got != c.want {
			t.Errorf("%s on %s: %s", c.head, c.host, got)
		}
	}
}
