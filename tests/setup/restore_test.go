//go:build setup

package setup

import (
	"os"
	"strings"
	"testing"
)

// wantNoWarning wants a cluster that is well, and no mail about something that setup has repaired. A lost node is worth its mail.
func (m *machine) wantNoWarning() {
	w := m.w
	w.t.Helper()
	w.eventually("dmonitor itself to be OK", func() bool {
		out, _ := m.try("dmonitor status")
		return strings.Contains(out, "dmonitor itself: OK")
	})
	for _, mail := range w.Inbox.Mails() {
		if strings.HasPrefix(mail.Subject, "WARNING") || strings.HasPrefix(mail.Subject, "BLIND") {
			w.t.Errorf("people got the mail %q", mail.Subject)
		}
	}
	if out := m.run("dmonitor config list --all; journalctl -u dmonitor -o cat"); strings.Contains(out, ".old") {
		w.t.Errorf("%s has started without its files:\n%s", m.Name, out)
	}
}

// TestReplaceAndRestore: one machine grows to three. Then the first is replaced, and then all are lost. Variables, files and secrets stay.
func TestReplaceAndRestore(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	all := w.add("tokyo.test", "fra.test", "nyc.test")
	tokyo, fra, nyc := all[0], all[1], all[2]
	one := []string{"--package", todaysPackage(t), "--yes", "root@tokyo.test"}
	three := with(one, "root@fra.test", "ann@nyc.test")
	const secret, variables = "cat /etc/dmonitor/secrets.d/ping", "grep -v '^#' /etc/default/dmonitor | xargs"

	t.Log("One machine decides alone.")
	w.setup(0, with(one, "--notify", "you@example.com", "--smtp", w.SMTPURL), "create secrets.d/ping")
	ping := tokyo.run(secret)
	tokyo.run(`printf '%s\n' DMONITOR_PUBLIC_LISTEN=:8081 DMONITOR_SITE=asia 'DMONITOR_HEARTBEAT_URL="http://127.0.0.1:8080/healthz?hunter2"' >>/etc/default/dmonitor`)
	tokyo.watch()
	tokyo.run("mkdir -p repo/hosts.d/mail.test; echo 'expect: every 1d' >repo/hosts.d/mail.test/backup; dmonitor apply repo")

	t.Log("With a second site, two must agree.")
	out := w.setup(0, three, "fra: copy DMONITOR_HEARTBEAT_URL, DMONITOR_PUBLIC_LISTEN from tokyo")
	const shared = "DMONITOR_PUBLIC_LISTEN=:8081 DMONITOR_HEARTBEAT_URL=http://127.0.0.1:8080/healthz?hunter2\n"
	if got := nyc.run(variables); got != shared || strings.Contains(out, "hunter2") {
		t.Fatalf("nyc has %q, or setup has shown a value", got)
	}
	tokyo.run("dmonitor checks mail.test/backup | grep '^agree *2 '")

	t.Log("An empty machine replaces the node that has the files.")
	tokyo.replace()
	w.setup(0, three, "tokyo: copy the configuration files of tokyo")
	contains(t, tokyo.run(secret+"; "+variables+"; stat -c '%G %a' /etc/dmonitor/hosts.d /etc/dmonitor/secrets.d/ping; : </dev/tcp/tokyo.test/8081"),
		ping+shared+"dmonitor 775\ndmonitor 640\n")
	tokyo.wantNoWarning()

	t.Log("All machines are lost. Two come back, one under another name.")
	fra.run("dmonitor silence db.test --for 2h --because before-the-backup; dmonitor backup -o /backup")
	run(t, "docker", "cp", fra.container+":/backup", w.file("backup"))
	must(t, os.WriteFile(w.file("cluster.key"), []byte(fra.run("cat /etc/dmonitor/cluster.key")), 0o644))
	restore := []string{"--package", todaysPackage(t), "--yes", "--restore", "backup", "--key-file", "cluster.key", "root@fra.test", "root@oslo.test"}
	oslo := w.add("oslo.test")[0]
	w.setup(1, restore, "root@fra.test has data")
	tokyo.stop()
	nyc.stop()
	fra.replace()
	before := fingerprint(fra, oslo)
	w.setup(0, with(restore, "--dry-run"), "fra: restore the history from the backup of")
	if fingerprint(fra, oslo) != before {
		t.Fatal("the dry run has changed a machine")
	}
	oslo.run("nft add table inet wall; nft add chain inet wall in '{ type filter hook input priority 0; }'; nft add rule inet wall in tcp dport 2929 reject")
	w.setup(1, restore, "restore the configuration files of tokyo", "run the same command again")
	oslo.run("nft delete table inet wall")
	w.setup(0, restore, "an earlier run has restored", "forget tokyo", "Left to do:", "apply the source git again: the backup has version")
	w.setup(0, restore, "Nothing has to be changed")
	oslo.wantNodes("fra", "oslo")
	contains(t, fra.run(secret), ping)
	contains(t, oslo.run("dmonitor silences; dmonitor checks"), "before-the-backup", "mail.test/backup")
	oslo.wantNoWarning()
	w.Host.Down()
	w.awaitMails("DOWN web", 1)
}

// TestRestoreWithProber: both kinds of restore name the remote prober, and setup's advice brings it back.
func TestRestoreWithProber(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	tokyo := w.add("tokyo.test", "office.test")[0]
	node := []string{"--package", todaysPackage(t), "--yes", "root@tokyo.test"}
	w.setup(0, with(node, "--prober", "root@office.test"))
	tokyo.want(0, "dmonitor backup -o /backup && DMONITOR_DATA=/tmp/trial dmonitor restore /backup", "remote probers again (office)")
	run(t, "docker", "cp", tokyo.container+":/backup", w.file("backup"))
	run(t, "docker", "cp", tokyo.container+":/etc/dmonitor/cluster.key", w.file("cluster.key"))
	tokyo.replace()
	restore := with(node, "--restore", "backup", "--key-file", "cluster.key")
	w.setup(0, restore, "leaves out (office)")
	if out := w.setup(0, with(restore, "--prober", "root@office.test")); strings.Contains(out, "leaves out") {
		t.Error("setup still misses the remote prober")
	}
	tokyo.wantNodes("office", "tokyo")
}
