package setup

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// setup asks for a password when sudo refuses, in whatever words, and for no other failure. The admin reads those words.
func TestWhenSudoWantsAPassword(t *testing.T) {
	const (
		logsIn = `printf Welcome; for last; do :; done; exec sh -c "$last"`
		allows = `shift; exec "$@"`
	)
	fails := func(words, code string) string { return "echo " + quote(words) + " >&2; exit " + code }
	for _, c := range []struct {
		name, ssh, sudo, script, shows string
		asks                           bool
	}{
		{"sudo-rs", logsIn, fails("sudo-rs: interactive authentication is required", "1"), ":", "interactive", true},
		{"a translation", logsIn, fails("il est nécessaire de saisir un mot de passe", "1"), ":", "mot de passe", true},
		{"no words", logsIn, "exit 1", ":", "exit status 1", true},
		{"no sudo", logsIn, fails("sh: exec: sudo: not found", "127"), ":", "not found", false},
		{"the script fails", logsIn, allows, fails("sudo: a password is required", "1"), "required", false},
		{"the login has no shell", fails("This account is currently not available.", "1"), allows, ":", "account", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			for name, text := range map[string]string{"ssh": c.ssh, "id": "echo 1000", "sudo": c.sudo} {
				if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+text+"\n"), 0o700); err != nil {
					t.Fatal(err)
				}
			}
			t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
			m, _ := parseTarget("ann@tokyo")
			_, err := m.run(t.Context(), c.script)
			if err == nil || errors.Is(err, errSudo) != c.asks || !strings.Contains(explain(err), c.shows) {
				t.Errorf("got %v; want asks=%t and %q", err, c.asks, c.shows)
			}
		})
	}
}
