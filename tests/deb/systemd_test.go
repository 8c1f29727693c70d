//go:build deb

package deb

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// rightsPlugin is a plugin that reports its rights: its own, those of a setuid plugin and of a program with file
// capabilities, and which secrets it can read. At the end it writes the report to its user's home, where the test reads it.
const rightsPlugin = `#!/bin/sh
home=$(getent passwd "$(id -un)" | cut -d: -f6)
{
  echo "user $(id -un), umask $(umask), folder $(pwd), HOME ${HOME-unset}, node $DMONITOR_NODE"
  for secret in /etc/dmonitor/cluster.key /etc/dmonitor/smtp-password /etc/default/dmonitor; do
    cat $secret >/dev/null 2>&1 && echo "reads $secret"
  done
  ls /var/lib/dmonitor >/dev/null 2>&1 && echo "reads /var/lib/dmonitor"
  grep -E '^(NoNewPrivs|CapAmb|CapEff):' /proc/self/status | tr '\t' ' '
  /usr/lib/nagios/plugins/check_icmp -H 127.0.0.1
  /usr/local/lib/check_icmp -H 127.0.0.2
  ping -q -c 1 -W 5 127.0.0.1
  DMONITOR_TIMEOUT=5 /usr/lib/dmonitor/plugins/check_ping 127.0.0.1
} > "$home/seen.new" 2>&1
mv "$home/seen.new" "$home/seen"
echo OK
`

// mayPing is what each plugin reports, whichever user runs it.
var mayPing = []string{
	"umask 0027, folder /, HOME unset, node cellar", "NoNewPrivs: 0", "CapAmb: 0000000000002000", "OK - 127.0.0.1", "OK - 127.0.0.2",
	"1 packets transmitted, 1 received", "5 of 5 replies from 127.0.0.1",
}

// withSecrets installs that plugin, and files that it must not be able to read.
func withSecrets(r *root) {
	r.write("etc/dmonitor/hosts.d/127.0.0.1/look", "", 0o644)
	r.write("etc/dmonitor/hosts.d/127.0.0.1/icmp", "args: [-H, 127.0.0.1]\n", 0o644)
	r.write("etc/dmonitor/plugins/check_look", rightsPlugin, 0o755)
	r.wantOutput("getcap $(command -v ping)", "/usr/bin/ping cap_net_raw=ep")
	r.run("install -m 4755 /usr/lib/nagios/plugins/check_icmp /usr/local/lib/check_icmp") // as on other systems
}

// reported waits until the plugin has run after this moment, and returns its report.
func (r *root) reported(home string) string {
	r.t.Helper()
	r.run("rm -f " + home + "/seen")
	r.eventually("the plugin to have looked", func() bool {
		_, code := r.try("test -s " + home + "/seen")
		return code == 0
	})
	return r.run("cat " + home + "/seen")
}

// wantAll fails the test unless a text contains all of these.
func (r *root) wantAll(seen string, want ...string) {
	r.t.Helper()
	for _, w := range want {
		if !strings.Contains(seen, w) {
			r.t.Errorf("a plugin does not find %q; it finds:\n%s", w, seen)
		}
	}
}

const secrets = "dmonitor keygen -o /etc/dmonitor/cluster.key; install -m 0640 -g dmonitor /dev/null /etc/dmonitor/smtp-password; systemctl restart dmonitor"

// booted returns a running Debian with the package, and with settings that let one node judge alone.
func booted(t *testing.T, prepare func(*root)) *root {
	t.Helper()
	r := newRoot(t)
	r.write("etc/default/dmonitor", "DMONITOR_AGREE=1\nDMONITOR_INTERVAL=5s\nDMONITOR_TIMEOUT=4s\nDMONITOR_NODE=cellar\n", 0o644)
	if prepare != nil {
		prepare(r)
	}
	r.boot()
	r.run("dpkg --force-confold -i /root/dmonitor_" + olderDeb + "_*.deb 2>&1")
	return r
}

// is waits until a property of a unit has a value.
func (r *root) is(unit, property, want string) {
	r.t.Helper()
	r.eventually(fmt.Sprintf("%s of %s to be %s", property, unit, want), func() bool {
		out, _ := r.try("systemctl show --value -p " + property + " " + unit)
		return strings.TrimSpace(out) == want
	})
}

// runsAllParts waits until systemd shows that the node is ready, with each of its services.
func (r *root) runsAllParts() {
	r.t.Helper()
	want := regexp.MustCompile(`^running: .*scheduler, arbiter, mailer, .*dashboard, .*status pages, .*prober`)
	r.eventually("the status line to match "+want.String(), func() bool {
		out, _ := r.try("systemctl show --value -p StatusText dmonitor")
		return want.MatchString(out)
	})
}

// TestService: the package starts the service, systemd learns that it is up, and plugins have the same rights as without
// dmonitor.
func TestService(t *testing.T) {
	t.Parallel()
	r := booted(t, withSecrets)
	// Pings without privileges are off, so a plugin can ping only with the rights that it was given.
	r.run("sysctl -q -w net.ipv4.ping_group_range='1 0'")
	r.is("dmonitor", "ActiveState", "active") // Type=notify: the service has reported that itself
	r.runsAllParts()
	r.wantOutput("systemctl is-enabled dmonitor dmonitor-prober dmonitor-bus", "enabled\ndisabled\ndisabled")
	r.run(secrets)
	r.runsAllParts()

	pid := strings.TrimSpace(r.run("systemctl show --value -p MainPID dmonitor"))
	r.wantOutput("ps -o user=,comm= -p "+pid, "dmonitor dmonitor")
	r.wantOutput("grep -E '^(NoNewPrivs|CapEff):' /proc/"+pid+"/status | tr '\\t' ' '", "CapEff: 0000000000000400\nNoNewPrivs: 1")
	seen := r.reported("/var/lib/dmonitor-runner")
	r.wantAll(seen, append(mayPing, "user dmonitor-runner")...)
	if strings.Contains(seen, "reads ") {
		t.Errorf("a plugin can read secrets:\n%s", seen)
	}
	// The modes of the files suffice without the mounts of the unit.
	for _, file := range []string{"/etc/dmonitor/cluster.key", "/etc/dmonitor/smtp-password", "/etc/default/dmonitor", "/var/lib/dmonitor"} {
		if _, code := r.try("runuser -u dmonitor-runner -- test -r " + file); code == 0 {
			t.Errorf("the user dmonitor-runner can read %s", file)
		}
	}
	r.wantOutput("stat -c '%a %U' /run/dmonitor-runner.sock", "600 dmonitor")
	r.wantAll(r.run("dmonitor plugin look 127.0.0.1 >/dev/null; cat /var/lib/dmonitor-runner/seen"), "user dmonitor-runner")

	// If the process that runs plugins is killed, a new one starts. It ends with the service.
	// The oldest one is the service's: that of the command above may not have ended yet.
	const runner = "pgrep --oldest -u dmonitor-runner -x dmonitor"
	before := r.run(runner)
	r.run("kill -KILL " + before)
	r.eventually("another process to run plugins", func() bool {
		now, code := r.try(runner)
		return code == 0 && now != before
	})
	r.wantAll(r.reported("/var/lib/dmonitor-runner"), "user dmonitor-runner")

	r.eventually("both checks to be OK", func() bool {
		out, _ := r.try("dmonitor status")
		return strings.Contains(out, "2 OK; 1 of 1 node up")
	})
	r.wantOutput("dmonitor status >/dev/null; echo $?; runuser -u dmonitor -- dmonitor status >/dev/null; echo $?", "0\n0")
	r.wantOutput("journalctl -u dmonitor -o cat | grep -c 'dmonitor "+older+" .* starts'", "2") // with the restart above
	r.wantOutput("runuser -u dmonitor -- sh -c 'ls /var/lib/dmonitor >/dev/null && echo mine'; stat -c '%a %U' /var/lib/dmonitor", "mine\n750 dmonitor")
	r.exposure("dmonitor", 1.5)
	r.exposure("dmonitor-runner@x", 8.2)
	r.exposure("dmonitor-bus", 1.5)
	r.wantOutput("systemd-analyze verify dmonitor.service dmonitor-prober.service dmonitor-bus.service dmonitor-runner.socket dmonitor-backup.timer dmonitor-status-page.timer 2>&1 | grep dmonitor", "")
	r.wantOutput("systemctl is-enabled dmonitor-backup.timer || true", "disabled")
	r.wantOutput("systemctl is-enabled dmonitor-status-page.timer || true", "disabled")
	r.run("mkdir -p /etc/dmonitor/status.d/shop && echo 'components: {All: \"*\"}' >/etc/dmonitor/status.d/shop/page")
	r.eventually("an export that a web server can read", func() bool {
		out, _ := r.try("systemctl reset-failed; systemctl start dmonitor-status-page && runuser -u nobody -- cat /var/lib/dmonitor-status/shop/badge.svg")
		return strings.Contains(out, "operational")
	})
	r.run("rm -r /etc/dmonitor/status.d")
	r.wantOutput("systemctl start dmonitor-backup && stat -c %U:%a /var/backups/dmonitor/*.backup", "dmonitor:600")

	// An upgrade restarts the service; a removal stops it.
	r.run("dpkg --force-confold -i /root/dmonitor_" + newerDeb + "_*.deb 2>&1")
	r.runsAllParts()
	if now := strings.TrimSpace(r.run("systemctl show --value -p MainPID dmonitor")); now == pid {
		t.Error("the upgrade did not restart the service")
	}
	r.wantOutput("dmonitor status | grep -o '"+newer+"'", newer)
	r.wantOutput("systemctl is-active dmonitor-prober dmonitor-bus", "inactive\ninactive")
	r.run("systemctl stop dmonitor")
	r.eventually("the end of all plugins", func() bool {
		_, code := r.try("pgrep -u dmonitor-runner")
		return code != 0
	})
	r.run("systemctl start dmonitor; dpkg -r dmonitor 2>&1")
	r.wantOutput("pgrep -u dmonitor -x dmonitor", "")
	r.awaitOutput("pgrep -x dmonitor", "") // Nobody waits for the process that runs plugins: it ends when its socket is closed.
	r.wantOutput("systemctl --failed --no-legend", "")
}

// TestPageMayAdd: a new installation lets the service add checks, and write nothing else in the configuration folder.
func TestPageMayAdd(t *testing.T) {
	t.Parallel()
	r := booted(t, nil)
	r.is("dmonitor", "ActiveState", "active")
	r.wantOutput("stat -c '%a %U:%G' /etc/dmonitor/hosts.d", "775 root:dmonitor")
	const inside = "nsenter -m -t $(systemctl show --value -p MainPID dmonitor) runuser -u dmonitor -- "
	r.run(inside + "dmonitor add 127.0.0.1 ping")
	r.wantOutput("stat -c '%a %U:%G' /etc/dmonitor/hosts.d/127.0.0.1 /etc/dmonitor/hosts.d/127.0.0.1/ping", "775 dmonitor:dmonitor\n644 dmonitor:dmonitor")
	for _, other := range []string{"alert.d/ops@example.com", "plugins/check_x", "nodes.txt"} {
		if out, code := r.try(inside + "touch /etc/dmonitor/" + other); code == 0 {
			t.Errorf("the service can write %s: %s", other, out)
		}
	}
	r.run("dmonitor add www.example.com https") // A folder that root adds has room for more checks from the page.
	r.run(inside + "dmonitor add www.example.com ping")
}

// firstRelease makes a package like the first release's: plugins run as the user dmonitor.
const firstRelease = `cd /root && dpkg-deb -R dmonitor_` + olderDeb + `_*.deb last && cd last &&
  rm usr/lib/dmonitor/runner.conf usr/lib/dmonitor/hosts.conf usr/lib/dmonitor/separate-plugins usr/lib/systemd/system/dmonitor-runner* &&
  sed -i /separate-plugins/d DEBIAN/postinst && cd .. && dpkg-deb --root-owner-group -Znone -b last last.deb`

// TestUpgradeKeepsUser: after an upgrade, plugins still run as the user that the admin's files refer to, until one command
// changes that.
func TestUpgradeKeepsUser(t *testing.T) {
	t.Parallel()
	r := newRoot(t)
	r.write("etc/default/dmonitor", "DMONITOR_AGREE=1\nDMONITOR_INTERVAL=5s\nDMONITOR_TIMEOUT=4s\nDMONITOR_NODE=cellar\n", 0o644)
	withSecrets(r)
	r.run(firstRelease)
	r.boot()
	r.run("dpkg --force-confold -i /root/last.deb 2>&1; " + secrets)
	r.wantAll(r.reported("/var/lib/dmonitor"), "user dmonitor,", "reads /etc/dmonitor/cluster.key")

	r.run("dpkg --force-confold -i /root/dmonitor_" + newerDeb + "_*.deb 2>&1")
	r.runsAllParts()
	r.wantAll(r.reported("/var/lib/dmonitor"), append(mayPing, "user dmonitor,")...)
	r.wantOutput("stat -c %a /etc/default/dmonitor", "644")
	const note = "/usr/lib/dmonitor/separate-plugins"
	r.eventually("a status without a problem, and with a note", func() bool {
		out, code := r.try("dmonitor status")
		return code == 0 && strings.Contains(out, note)
	})

	r.run(note)
	seen := r.reported("/var/lib/dmonitor-runner")
	r.wantAll(seen, append(mayPing, "user dmonitor-runner")...)
	if strings.Contains(seen, "reads ") {
		t.Errorf("a plugin can read secrets:\n%s", seen)
	}
	if out, _ := r.try("dmonitor status"); strings.Contains(out, note) {
		t.Errorf("it still says what to do:\n%s", out)
	}
	// The first release has no such file, and systemd goes on without it.
	r.run("mv /usr/lib/dmonitor/runner.conf /root; systemctl daemon-reload; systemctl restart dmonitor")
	r.wantAll(r.reported("/var/lib/dmonitor"), "user dmonitor,")
	r.run("mv /root/runner.conf /usr/lib/dmonitor; " + note + " undo")
	r.wantAll(r.reported("/var/lib/dmonitor"), append(mayPing, "user dmonitor,")...)
}

// exposure checks that "systemd-analyze security" gives a unit at most so many points, and logs the number.
func (r *root) exposure(unit string, most float64) {
	r.t.Helper()
	out, _ := r.try("systemd-analyze security --no-pager " + unit)
	m := regexp.MustCompile(`Overall exposure level for \S+: ([0-9.]+)`).FindStringSubmatch(out)
	if m == nil {
		r.t.Fatalf("systemd-analyze says:\n%s", out)
	}
	points, err := strconv.ParseFloat(m[1], 64)
	if err != nil || points > most {
		r.t.Errorf("%s: exposure %s, want at most %v (%v)", unit, m[1], most, err)
	}
	r.t.Logf("%s: exposure %s of 10", unit, m[1])
}

// TestWatchdog: systemd ends and restarts a process that hangs. It also restarts one that was killed, and one with wrong
// settings, until the settings are correct.
func TestWatchdog(t *testing.T) {
	t.Parallel()
	r := booted(t, func(r *root) {
		r.write("etc/systemd/system/dmonitor.service.d/test.conf", "[Service]\nWatchdogSec=8\nTimeoutAbortSec=2\nRestartSec=1\n", 0o644)
	})
	r.runsAllParts()
	r.wantOutput("systemctl cat dmonitor | grep -E '^(WatchdogSec|Restart|Type)='", "Type=notify\nRestart=on-failure\nWatchdogSec=60\nWatchdogSec=8")
	pid := r.run("systemctl show --value -p MainPID dmonitor")
	r.run("kill -STOP " + pid)
	r.is("dmonitor", "NRestarts", "1")
	r.runsAllParts()
	if now := r.run("systemctl show --value -p MainPID dmonitor"); now == pid {
		t.Error("the same process runs")
	}
	r.awaitOutput("journalctl -u dmonitor -o cat | grep -c 'Watchdog timeout'", "1") // The journal may lag behind systemd.

	r.run("kill -KILL $(systemctl show --value -p MainPID dmonitor)")
	r.is("dmonitor", "NRestarts", "2")
	r.is("dmonitor", "ActiveState", "active")

	r.run("echo DMONITOR_AGRE=1 >> /etc/default/dmonitor")
	if out, code := r.try("systemctl restart dmonitor 2>&1"); code == 0 {
		t.Errorf("it starts with a misspelt setting: %s", out)
	}
	r.is("dmonitor", "ExecMainStatus", "2")
	r.awaitOutput("journalctl -u dmonitor -o cat | grep -q 'DMONITOR_AGRE: no such setting; did you mean DMONITOR_AGREE' && echo told", "told")
	r.run("sed -i /AGRE=/d /etc/default/dmonitor")
	r.is("dmonitor", "ActiveState", "active") // by itself

	// The other two units, each in place of the first.
	r.run("systemctl start dmonitor-bus")
	r.is("dmonitor-bus", "ActiveState", "active")
	r.wantOutput("grep -E '^(NoNewPrivs|CapBnd):' /proc/$(systemctl show --value -p MainPID dmonitor-bus)/status | tr '\\t' ' '", "CapBnd: 0000000000000000\nNoNewPrivs: 1")
	r.run("systemctl start dmonitor")
	r.is("dmonitor-bus", "ActiveState", "inactive")
	r.is("dmonitor", "ActiveState", "active")
}

// TestKey: with a key made as documented, the service listens for other hosts. The command line works for root and for the
// user dmonitor, and for nobody else. A remote prober of that node is up, whether the node runs or not.
func TestKey(t *testing.T) {
	t.Parallel()
	r := booted(t, nil)
	r.is("dmonitor", "ActiveState", "active")
	const reachable = "grep -qE ' 0{8}(0{24})?:0B71 .* 0A ' /proc/net/tcp /proc/net/tcp6 && echo all || echo loopback"
	r.wantOutput(reachable, "loopback")
	r.run("dmonitor keygen -o /etc/dmonitor/cluster.key; printf '127.0.0.1\n127.0.0.2\n' > /etc/dmonitor/nodes.txt; systemctl restart dmonitor")
	r.wantOutput("stat -c '%a %U:%G' /etc/dmonitor/cluster.key", "640 root:dmonitor")
	r.is("dmonitor", "ActiveState", "active")
	r.wantOutput(reachable, "all")
	r.run("rm /etc/dmonitor/nodes.txt; systemctl restart dmonitor")
	r.runsAllParts()
	r.wantOutput("dmonitor status >/dev/null; echo $?; runuser -u dmonitor -- dmonitor status >/dev/null; echo $?", "0\n0")
	if out, code := r.try("runuser -u nobody -- dmonitor status 2>&1"); code == 0 {
		t.Errorf("anybody may ask:\n%s", out)
	}

	r.run("dmonitor creds prober away -o /etc/dmonitor/prober.creds && chown dmonitor /etc/dmonitor/prober.creds")
	r.run("sed -i /NODE=/d /etc/default/dmonitor; printf 'DMONITOR_BUS_URL=nats://127.0.0.1:4222\nDMONITOR_BUS_CREDS=/etc/dmonitor/prober.creds\n' >> /etc/default/dmonitor")
	r.run("systemctl start dmonitor-prober")
	r.is("dmonitor-prober", "ActiveState", "active")
	r.is("dmonitor", "ActiveState", "inactive")
	r.wantOutput("grep -E '^(NoNewPrivs|CapAmb):' /proc/$(systemctl show --value -p MainPID dmonitor-prober)/status | tr '\t' ' '", "CapAmb: 0000000000000000\nNoNewPrivs: 1")
}

// TestFirstOfSeveral: for systemd, the first node of a cluster is up, and its status names the nodes it waits for.
func TestFirstOfSeveral(t *testing.T) {
	t.Parallel()
	r := booted(t, func(r *root) {
		r.write("etc/dmonitor/nodes.txt", "127.0.0.1\n127.0.0.2\n127.0.0.3\n", 0o644)
		r.run("echo DMONITOR_LISTEN=127.0.0.1:2929 >> /etc/default/dmonitor")
	})
	r.is("dmonitor", "ActiveState", "active")
	r.eventually("a status that says for whom it waits", func() bool {
		out, _ := r.try("systemctl show --value -p StatusText dmonitor")
		return strings.Contains(out, "waiting for the log of outages: no answer from 127.0.0.2:2929, 127.0.0.3:2929")
	})
}

// TestMigration: the folder of an older tool works as it is, including its plugin; an outage is found and ends.
func TestMigration(t *testing.T) {
	t.Parallel()
	r := booted(t, func(r *root) {
		r.oldTool()
		r.run("chmod 0755 /etc/dmonitor /etc/dmonitor/alert.d; chmod 0644 /etc/dmonitor/alert.d/* /etc/dmonitor/hosts.d/*/*")
		r.run("rm /etc/dmonitor/hosts.d/www.example.com/ssh; touch /run/open")
	})
	r.eventually("the old check to be OK", func() bool {
		out, _ := r.try("dmonitor status")
		return strings.Contains(out, "1 OK; 1 of 1 node up")
	})
	r.run("touch /run/closed")
	r.eventually("an outage", func() bool {
		out, _ := r.try("dmonitor outages")
		return strings.Contains(out, "127.0.0.1/door")
	})
	r.run("rm /run/closed")
	r.eventually("its end", func() bool {
		out, _ := r.try("dmonitor status")
		return strings.Contains(out, "1 OK; ")
	})
}
