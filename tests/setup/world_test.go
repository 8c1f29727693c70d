//go:build setup

package setup

import (
	"os"
	"strings"
	"testing"
)

// TestMachines: the machines are what the other tests take them for.
func TestMachines(t *testing.T) {
	t.Parallel()
	today, released := todaysPackage(t), releasedPackage(t)
	w := newWorld(t)
	all := w.add("tokyo.test", "fra.test")
	tokyo, fra := all[0], all[1]
	want := func(text string) func(string, int) {
		return func(out string, _ int) {
			t.Helper()
			if !strings.Contains(out, text) {
				t.Fatalf("got %q, want %q in it", out, text)
			}
		}
	}
	ssh := func(login, script string) (string, int) { return try(t, w.command("ssh", login, script)) }
	install := func(login, deb string) (string, int) {
		file, err := os.Open(deb)
		must(t, err)
		defer file.Close()
		cmd := w.command("ssh", login, "cat >p.deb && sudo dpkg -i p.deb >/dev/null && systemctl is-active dmonitor && dmonitor version")
		cmd.Stdin = file
		return try(t, cmd)
	}

	want("root on tokyo")(ssh("root@tokyo.test", "echo $(id -un) on $(hostname)"))
	want("ann, root on fra")(ssh("ann@fra.test", "echo $(id -un), $(sudo id -un) on $(hostname)"))
	want("SSH-2.0")(tokyo.try("head -n 1 </dev/tcp/fra.test/22"))
	want("active\ndmonitor v" + todaysVersion)(install("root@tokyo.test", today))
	want("active\ndmonitor v" + releasedVersion)(install("ann@fra.test", released))
	want(todaysVersion)(w.dmonitor("version"))
	want("220 ")(tokyo.try("head -n 1 </dev/tcp/" + strings.Replace(strings.TrimPrefix(w.SMTPURL, "smtp://"), ":", "/", 1)))
	tokyo.run("nft add table inet wall")

	check := "/usr/lib/dmonitor/plugins/check_http " + strings.Trim(strings.TrimPrefix(w.HostURL, "http:"), "/")
	want("200 OK")(tokyo.try(check))
	w.Host.Down()
	want("refused")(tokyo.try(check))

	tokyo.stop()
	want(tokyo.Addr)(fra.try("getent hosts tokyo.test"))
	tokyo.start()
	want("enabled")(ssh("root@tokyo.test", "systemctl is-enabled dmonitor"))
	fra.replace()
	want("empty")(ssh("ann@fra.test", "test -e /etc/dmonitor || echo empty"))
	fra.distrust()
	want("Host key verification failed")(ssh("ann@fra.test", "true"))
}
