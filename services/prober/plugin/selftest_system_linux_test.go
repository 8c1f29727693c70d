//go:build system

package plugin

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestStrippedRights: with NoNewPrivileges, a plugin that is setuid or has file capabilities can't work. It is found without
// running it.
func TestStrippedRights(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("only root can make a file that has more rights than who runs it")
	}
	dir := asSomebody(t)
	for _, name := range []string{"dhcp", "raw", "plain"} {
		put(t, dir, name, "#!/bin/sh\necho FAIL\n", 0o755)
	}
	must(t, os.Chmod(filepath.Join(dir, "check_dhcp"), 0o755|os.ModeSetuid))
	if out, err := exec.Command("setcap", "cap_net_raw+ep", filepath.Join(dir, "check_raw")).CombinedOutput(); err != nil {
		t.Fatalf("setcap: %v %s", err, out)
	}
	outputOf := func(command ...string) string {
		t.Helper()
		out, err := exec.Command(command[0], append(command[1:], filepath.Join(dir, "check_selftest"), dir)...).Output()
		if err != nil {
			t.Fatalf("%v: %v", command, err)
		}
		return string(out)
	}
	user := []string{"setpriv", "--reuid=54321", "--regid=54321", "--clear-groups"}
	if got := outputOf(user...); got != "" {
		t.Errorf("with all rights: %s", got)
	}
	got := outputOf(append(user, "--no-new-privs")...)
	if strings.Count(got, "\n") != 2 || !strings.Contains(got, "dhcp: "+dir+"/check_dhcp has a setuid bit, which NoNewPrivileges") ||
		!strings.Contains(got, "raw: "+dir+"/check_raw has file capabilities, which NoNewPrivileges") {
		t.Errorf("with NoNewPrivileges: %s", got)
	}
	if got := outputOf("setpriv", "--no-new-privs"); got != "" {
		t.Errorf("root needs none of it: %s", got)
	}
}
