//go:build setup

package setup

import (
	"strings"
	"testing"
)

// want runs a script, and wants an exit code and some texts in its output.
func (m *machine) want(code int, script string, texts ...string) {
	t := m.w.t
	t.Helper()
	out, got := m.try(script)
	t.Logf("%s# %s\n%s", m.hostname(), script, out)
	if got != code {
		t.Fatalf("exit code %d, want %d", got, code)
	}
	contains(t, out, texts...)
}

func (m *machine) installPackage() {
	run(m.w.t, "docker", "cp", todaysPackage(m.w.t), m.container+":/dmonitor.deb")
	m.run("dpkg -i /dmonitor.deb")
}

const setupHere = "dmonitor setup --here"

// TestHere: after the package, one command makes a node that notifies people. Later it grows to three, with its history.
func TestHere(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	tokyo := w.add("tokyo.test")[0]
	tokyo.installPackage()
	tokyo.run("rm /usr/bin/ssh")

	t.Log("A refusal changes nothing.")
	before := fingerprint(tokyo)
	tokyo.want(2, "dmonitor setup", "--here")
	tokyo.want(2, setupHere+" root@fra.test", "only this machine")
	tokyo.want(1, "runuser -u nobody -- "+setupHere, "setup needs root")
	tokyo.want(1, "unshare --mount sh -c 'mount -t tmpfs none /run/systemd && "+setupHere+"'", "doesn't run systemd", "dmonitor run --init")
	tokyo.want(0, setupHere+" --dry-run", "create a cluster key")
	if fingerprint(tokyo) != before {
		t.Fatal("the machine has changed")
	}

	tokyo.want(0, setupHere, "dmonitor runs on tokyo.", "/login?link=", "dmonitor notify --add ADDRESS")
	tokyo.run("test -s /etc/dmonitor/secrets.d/ping && test ! -e /var/lib/dmonitor/own.key")

	t.Log("Nor does a second run, by sudo or with a variable of the admin's shell.")
	before = fingerprint(tokyo)
	tokyo.want(0, "runuser -u ann -- "+setupHere, "Nothing has to be changed", "ann@tokyo")
	tokyo.want(0, "DMONITOR_CONFIG=/tmp "+setupHere, "Nothing has to be changed", "/login?link=")
	if fingerprint(tokyo) != before {
		t.Fatal("the machine has changed")
	}

	tokyo.want(0, setupHere+" --smtp "+w.SMTPURL, "write the mail settings")
	tokyo.want(0, "dmonitor notify --add you@example.com", "delivered")
	tokyo.watch()
	w.Host.Down()
	w.awaitMails("DOWN web", 1)

	t.Log("Two more machines.")
	fra := w.add("fra.test", "nyc.test")[0]
	const nodes = "root@tokyo.test root@fra.test root@nyc.test"
	w.setup(0, with(strings.Fields(nodes), "--package", todaysPackage(t), "--yes"), "fra: start dmonitor")
	fra.wantNodes("fra", "nyc", "tokyo")
	tokyo.want(1, setupHere, "dmonitor setup "+nodes)
	w.Host.Up()
	w.awaitMails("UP web", 1)
	if n := w.mails("DOWN web"); n != 1 {
		t.Errorf("%d mails DOWN, want one", n)
	}
}

// TestHereLater: a node that people have begun by hand gets what it lacks.
func TestHereLater(t *testing.T) {
	t.Parallel()
	tokyo := newWorld(t).add("tokyo.test")[0]
	tokyo.installPackage()
	tokyo.watch()
	tokyo.want(0, setupHere, "write the cluster key", "/login?link=")
	tokyo.wantNoWarning()
	tokyo.want(0, "test -s /etc/dmonitor/secrets.d/ping && dmonitor status")
}

// TestUpgradeWithoutAKey: 1.3, the last release without an own key, runs as its package has started it.
// After apt, the node has its own key, and goes on.
func TestUpgradeWithoutAKey(t *testing.T) {
	keyless, err := packCommit("d9764724", "1.3.0") // Before any node runs, because compiling would starve it.
	must(t, err)
	t.Parallel()
	w := newWorld(t)
	tokyo := w.add("tokyo.test")[0]
	run(t, "docker", "cp", keyless, tokyo.container+":/last.deb")
	run(t, "docker", "cp", todaysPackage(t), tokyo.container+":/today.deb")
	tokyo.run("dpkg -i /last.deb; printf 'DMONITOR_AGREE=1\\nDMONITOR_SMTP_URL=%s\\n' " + w.SMTPURL + " >>/etc/default/dmonitor; systemctl restart dmonitor")
	tokyo.run("touch /etc/dmonitor/alert.d/you@example.com")
	tokyo.watch()
	w.Host.Down()
	w.awaitMails("DOWN web", 1)
	w.Host.Up()
	w.awaitMails("UP web", 1)
	w.Host.Down()
	w.awaitMails("DOWN web", 2)
	history := tokyo.run("dmonitor outages --json")

	tokyo.want(0, "DEBIAN_FRONTEND=noninteractive dpkg --force-confold -i /today.deb", "sudo dmonitor login", "/var/lib/dmonitor/own.key")
	w.eventually("today's program", func() bool {
		out, _ := tokyo.try("dmonitor nodes")
		return strings.Contains(out, todaysVersion)
	})
	if now := tokyo.run("dmonitor outages --json"); now != history {
		t.Errorf("the history was\n%s\nand is\n%s", history, now)
	}
	tokyo.want(0, "stat -c '%a %U' /var/lib/dmonitor/own.key", "600 dmonitor")
	tokyo.want(3, "runuser -u nobody -- dmonitor silence '*' --for 90d", "as root")
	tokyo.want(0, "dmonitor login", "/login?link=")
	tokyo.want(0, "systemctl start dmonitor-backup && dmonitor backup -o /tmp/backup", "/var/lib/dmonitor/own.key")
	w.Host.Up()
	w.awaitMails("UP web", 2)
	if n := w.mails("DOWN web"); n != 2 {
		t.Errorf("%d mails DOWN, want two", n)
	}

	t.Log("It grows, and passes its key on.")
	own := tokyo.run("cat /var/lib/dmonitor/own.key")
	fra := w.add("fra.test", "nyc.test")[0]
	fra.installPackage()
	w.setup(0, []string{"root@tokyo.test", "root@fra.test", "root@nyc.test", "--package", todaysPackage(t), "--yes"}, "use the key of tokyo as the cluster key")
	fra.wantNodes("fra", "nyc", "tokyo")
	if fra.run("cat /etc/dmonitor/cluster.key") != own {
		t.Error("the cluster has another key than tokyo had")
	}
	tokyo.run("test ! -e /var/lib/dmonitor/own.key")
}
