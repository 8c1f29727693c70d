//go:build setup

package setup

import (
	"encoding/json"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// setup runs "dmonitor setup", and wants an exit code and some texts in its output.
func (w *world) setup(code int, args []string, texts ...string) string {
	w.t.Helper()
	began := time.Now()
	out, got := w.dmonitor(append([]string{"setup"}, args...)...)
	w.t.Logf("$ dmonitor setup %s   (%s)\n%s", strings.Join(args, " "), time.Since(began).Round(time.Second), out)
	if got != code {
		w.t.Fatalf("exit code %d, want %d", got, code)
	}
	contains(w.t, out, texts...)
	return out
}

func contains(t *testing.T, out string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(out, text) {
			t.Fatalf("want %q in\n%s", text, out)
		}
	}
}

func with(args []string, more ...string) []string { return slices.Concat(args, more) }

// mails counts the mails whose subjects begin like this.
func (w *world) mails(subject string) (n int) {
	for _, m := range w.Inbox.Mails() {
		if strings.HasPrefix(m.Subject, subject) {
			n++
		}
	}
	return n
}

func (w *world) awaitMails(subject string, n int) {
	w.t.Helper()
	w.eventually("the mail "+subject, func() bool { return w.mails(subject) >= n })
}

// watch lets a node check the world's host often.
func (m *machine) watch() {
	m.run("dmonitor add " + m.w.HostURL + " web --interval 5s")
	m.w.eventually("the check to be OK", func() bool {
		out, _ := m.try("dmonitor status")
		return strings.Contains(out, "1 OK")
	})
}

// wantNodes waits until a node shows exactly these nodes, and all as up.
func (m *machine) wantNodes(names ...string) {
	m.w.t.Helper()
	m.w.eventually(m.Name+" to show the nodes "+strings.Join(names, ", "), func() bool {
		out, code := m.try("dmonitor nodes --json")
		var v struct {
			Nodes   []struct{ Node string }
			Retired []string
		}
		var got []string
		if json.Unmarshal([]byte(out), &v) == nil {
			for _, n := range v.Nodes {
				got = append(got, n.Node)
			}
		}
		return code == 0 && slices.Equal(got, names) && len(v.Retired) == 0
	})
}

// fingerprint changes if a file of dmonitor is written, or a service starts again.
func fingerprint(machines ...*machine) (all string) {
	for _, m := range machines {
		out, _ := m.try(`find /etc/dmonitor /etc/default/dmonitor /usr/bin/dmonitor -printf '%p %C@\n'; systemctl show -p InvocationID dmonitor dmonitor-prober`)
		all += out
	}
	return all
}

// withoutQuestions removes what setup prints only at a terminal.
var withoutQuestions = strings.NewReplacer("Go on? [y/N] y\n", "", "Address for this heartbeat (not shown; Enter for none):\n", "")

// wantAsInGettingStarted wants the lines that the page shows for "dmonitor setup", in their order. The width of columns doesn't count.
func wantAsInGettingStarted(t *testing.T, out string) {
	t.Helper()
	_, shown, _ := strings.Cut(rig.Examples(t, startPage)[1].Text, "\n")
	out = strings.ReplaceAll(out, ".test", ".example.com")
	for line := range strings.Lines(withoutQuestions.Replace(shown)) {
		at := regexp.MustCompile(strings.ReplaceAll(strings.Join(strings.Fields(regexp.QuoteMeta(line)), " +"), "…", ".*")).FindStringIndex(out)
		if at == nil {
			t.Fatalf("Getting started shows %q, which is not in\n%s", line, out)
		}
		out = out[at[1]:]
	}
}

// TestLifeOfACluster: one command makes three nodes, and the same command adds, replaces and removes machines.
func TestLifeOfACluster(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	all := w.add("tokyo.test", "fra.test", "nyc.test", "oslo.test")
	tokyo, fra, nyc, oslo := all[0], all[1], all[2], all[3]
	flags := []string{"--package", todaysPackage(t), "--yes"}
	three := with(flags, "root@tokyo.test", "root@fra.test", "ann@nyc.test")
	rig.Write(t, w.file("heartbeat"), "http://127.0.0.1:8080/healthz\n") // Each node answers its own.
	first := with(three, "--notify", "you@example.com", "--smtp", w.SMTPURL, "--heartbeat-url-file", w.file("heartbeat"))

	t.Log("Three nodes, and the first mail about an outage.")
	wantAsInGettingStarted(t, w.setup(0, first))
	if n := len(w.Inbox.Mails()); n != 3 {
		t.Fatalf("%d mails, want a test from each node", n)
	}
	contains(t, nyc.run("stat -c '%U:%G %a' /etc/dmonitor/cluster.key; cat /etc/dmonitor/nodes.txt"), "root:dmonitor 640\ntokyo.test\nfra.test\nnyc.test\n")
	tokyo.watch()
	w.Host.Down()
	w.awaitMails("DOWN web", 1)

	t.Log("A second run changes nothing, and its link logs in.")
	before := fingerprint(all...)
	out := w.setup(0, first, "Nothing has to be changed")
	w.setup(0, with(flags, "root@tokyo.test", "root@fra.test"), "Nothing has to be changed", "also lists nyc.test")
	w.setup(1, with(flags, "root@tokyo.test", "root@fra.test", "root@oslo.test"), "has to change on nyc.test, too")
	if after := fingerprint(all...); after != before {
		t.Fatalf("the machines have changed:\n%s\nnow:\n%s", before, after)
	}
	path := regexp.MustCompile(`http://[^/]+(/\S+)`).FindStringSubmatch(out)[1]
	contains(t, tokyo.run(`exec 3<>/dev/tcp/127.0.0.1/8080; printf 'GET %s HTTP/1.0\r\nHost: localhost:8080\r\n\r\n' '`+path+`' >&3; cat <&3`), " 200 ", "you")

	t.Log("A fourth node.")
	four := with(three, "root@oslo.test")
	w.setup(0, four, "oslo: install")
	fra.wantNodes("fra", "nyc", "oslo", "tokyo")

	t.Log("An empty machine replaces the node that has the files.")
	tokyo.replace()
	w.setup(0, four, "replaces the node", "files of tokyo from")
	tokyo.run("test -e /etc/dmonitor/alert.d/you@example.com && grep smtp_url /etc/dmonitor/cluster.yaml && ls /etc/dmonitor/hosts.d/*/web")
	fra.wantNodes("fra", "nyc", "oslo", "tokyo")

	t.Log("That node leaves, and its files stay.")
	rest := with(flags, "root@fra.test", "ann@nyc.test", "root@oslo.test")
	w.setup(0, with(rest, "--remove", "tokyo"), "fra: copy the configuration files of tokyo", "tokyo: stop")
	oslo.wantNodes("fra", "nyc", "oslo")
	fra.run("ls /etc/dmonitor/hosts.d/*/web")
	w.setup(0, with(rest, "--remove", "tokyo"), "Nothing has to be changed")
	w.setup(1, with(rest, "--remove", "nyx"), "did you mean nyc?")
	w.setup(0, with(four, "--dry-run"), "WARNING: tokyo was a node before", "alert.d/you@example.com")

	w.Host.Up()
	w.awaitMails("UP web", 1)
	if down, up := w.mails("DOWN web"), w.mails("UP web"); down != 1 || up != 1 {
		t.Errorf("%d DOWN and %d UP, want one of each", down, up)
	}
}

// TestProber: a remote prober joins a node that runs, is its second witness, and is removed again.
func TestProber(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	all := w.add("tokyo.test", "office.test")
	tokyo, office := all[0], all[1]
	node := []string{"--package", todaysPackage(t), "--yes", "root@tokyo.test"}
	w.setup(0, node)
	w.setup(0, with(node, "--prober", "ann@office.test"), "tokyo: restart", "WARNING: nothing is monitored", "office: start dmonitor-prober")
	tokyo.wantNodes("office", "tokyo")
	tokyo.watch()
	tokyo.run("! grep ^DMONITOR_AGREE /etc/default/dmonitor")
	contains(t, office.run("stat -c '%U %a' /etc/dmonitor/prober.creds; test ! -e /etc/dmonitor/cluster.key"), "dmonitor 600")
	w.setup(0, with(node, "--prober", "ann@office.test"), "Nothing has to be changed")
	w.setup(0, with(node, "--remove", "ann@office.test"), "revoke the credentials of office", "office: stop")
	tokyo.wantNodes("tokyo")
	w.setup(0, with(node, "--remove", "ann@office.test"), "Nothing has to be changed")
}

// TestUpgrade: the last release is upgraded during an outage, and each mail comes once. A node that doesn't come back stops the upgrade.
func TestUpgrade(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	all := w.add("tokyo.test", "fra.test", "nyc.test")
	tokyo, fra, nyc := all[0], all[1], all[2]
	nodes := []string{"root@tokyo.test", "root@fra.test", "ann@nyc.test", "--yes"}
	w.setup(0, with(nodes, "--package", releasedPackage(t)), "tokyo: create secrets.d/ping")
	for _, m := range all { // The variable is what an installation from before cluster.yaml has.
		m.run("echo DMONITOR_SMTP_URL=" + w.SMTPURL + " >>/etc/default/dmonitor; systemctl restart dmonitor")
		m.wantNodes("fra", "nyc", "tokyo")
	}
	tokyo.run("touch /etc/dmonitor/alert.d/you@example.com")
	tokyo.watch()
	w.Host.Down()
	w.awaitMails("DOWN web", 1)

	today := with(nodes, "--package", todaysPackage(t))
	w.setup(0, today, "Nothing has to be changed", "add --upgrade", "--upgrade changes that")
	nyc.run("systemctl stop dmonitor")
	w.setup(1, []string{"root@tokyo.test", "root@fra.test", "--yes", "--upgrade", "--package", todaysPackage(t)}, "WARNING", "would lose its majority")
	nyc.run("systemctl start dmonitor")
	nyc.wantNodes("fra", "nyc", "tokyo")

	// Only the next start fails. With that variable in its file, commands would fail there too, and setup wouldn't even begin.
	const dropIns = "/etc/systemd/system/dmonitor.service.d"
	fra.run("mkdir -p " + dropIns + "; printf '[Service]\\nEnvironment=DMONITOR_NO_SUCH=1\\n' >" + dropIns + "/wrong.conf; systemctl daemon-reload")
	fra.run("echo DMONITOR_LOG_LEVEL=info >>/etc/default/dmonitor")
	plan, failure, _ := strings.Cut(w.setup(1, with(today, "--upgrade"), "fra: upgrade from"), "[1/")
	contains(t, plan, "tokyo lacks DMONITOR_LOG_LEVEL")
	contains(t, failure, "DMONITOR_NO_SUCH", "the cluster works, with 2 of 3 nodes")
	contains(t, nyc.run("dmonitor version"), releasedVersion)
	fra.run("rm " + dropIns + "/wrong.conf; systemctl daemon-reload")
	w.setup(0, with(today, "--upgrade"), "nyc: upgrade from")
	w.eventually("all nodes to run today's program", func() bool {
		out, _ := tokyo.try("dmonitor nodes")
		return strings.Count(out, todaysVersion) == len(all)
	})
	w.setup(0, with(today, "--upgrade"), "Nothing has to be changed")

	w.Host.Up()
	w.awaitMails("UP web", 1)
	if down, up := w.mails("DOWN web"), w.mails("UP web"); down != 1 || up != 1 {
		t.Errorf("%d DOWN and %d UP, want one of each", down, up)
	}
}

// TestOwnProgram: without a package, setup installs itself. One node grows to two and three, and shrinks again, with its data.
func TestOwnProgram(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	all := w.add("tokyo.test", "fra.test", "nyc.test")
	tokyo, fra := all[0], all[1]
	const password = `it's "$secret" \n`
	must(t, os.WriteFile(w.file("password"), []byte(password+"\n"), 0o600))
	one := []string{"--yes", "ann@tokyo.test"}
	login := with(one, "--smtp", "smtp://ann@mail.test:587")
	w.setup(1, login, "needs a password; nothing was changed")
	w.setup(0, with(login, "--smtp-password-file", "password"), "install this program")
	contains(t, tokyo.run("cd /etc/dmonitor; stat -c '%U:%G %a' secrets.d/smtp; cat secrets.d/smtp; dmonitor validate"), "root:dmonitor 640\n"+password+"\n")
	if log := tokyo.run("journalctl -o cat"); !strings.Contains(log, "COMMAND=") || strings.Contains(log, "$secret") {
		t.Errorf("sudo must log its commands, and they must not have the password:\n%s", log)
	}
	w.setup(0, login, "Nothing has to be changed")
	tokyo.run("cp /usr/bin/dmonitor /usr/bin/other; mv /usr/bin/other /usr/bin/dmonitor")
	w.setup(0, with(one, "--upgrade"), "tokyo: restart")
	tokyo.run("cp /usr/bin/dmonitor /usr/bin/other; echo >>/usr/bin/other; mv /usr/bin/other /usr/bin/dmonitor")
	w.setup(0, with(one, "--upgrade"), "tokyo: upgrade")
	w.setup(0, with(one, "--upgrade"), "Nothing has to be changed")
	tokyo.run("dmonitor add www.test ping")
	w.eventually("a silence", func() bool {
		_, code := tokyo.try("dmonitor silence www.test --for 2h --because from-the-first-day")
		return code == 0
	})

	w.setup(0, with(one, "root@fra.test"), "WARNING: tokyo runs alone now", "two nodes have no redundancy")
	w.setup(0, with(one, "root@fra.test", "root@nyc.test"))
	contains(t, all[2].run("dmonitor silences"), "from-the-first-day")
	contains(t, fra.run("systemctl is-enabled dmonitor; ps -o user= -C dmonitor"), "enabled", "dmonitor")

	all[2].stop()
	w.setup(0, with(one, "root@fra.test", "--remove", "nyc.test"), "ssh doesn't reach nyc")
	fra.wantNodes("fra", "tokyo")
	w.setup(0, []string{"--yes", "root@fra.test", "--remove", "ann@tokyo.test"})
	fra.wantNodes("fra")
	contains(t, fra.run("dmonitor silences; dmonitor checks"), "from-the-first-day", "www.test/ping")
}

// TestRefusals: setup says what is in the way, and changes nothing until that is gone.
func TestRefusals(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	all := w.add("tokyo.test", "fra.test")
	tokyo, fra := all[0], all[1]
	ask := []string{"root@tokyo.test", "ann@fra.test", "--package", todaysPackage(t)}
	both := with(ask, "--yes")
	wall := func(verdict string) {
		fra.run("nft add table inet wall; nft add chain inet wall in '{ type filter hook input priority 0; }'; nft flush chain inet wall in;" +
			"nft add rule inet wall in tcp dport 2929 " + verdict)
	}
	rule := "tokyo can't reach fra on port 2929. Allow TCP from " + tokyo.Addr + " to " + fra.Addr
	before := fingerprint(all...)

	w.setup(0, with(ask, "--dry-run"), "fra: install")
	w.setup(1, with([]string{"ann@tokyo.test=" + tokyo.Addr}, both...), "are the same machine")
	w.setup(1, ask, "no terminal", "--yes")
	wall("drop")
	w.setup(1, both, rule, "nothing was changed")
	wall("accept")
	fra.run("mv /etc/sudoers.d/ann /root/; echo 'ann ALL=(ALL) ALL' >/etc/sudoers.d/ann")
	w.setup(1, both, "sudo wants a password")
	fra.run("echo ann:sesame | chpasswd")
	terminal := w.command("script", "-qec", todaysProgram(t)+" setup "+strings.Join(ask, " "), "/dev/null")
	typed, err := terminal.StdinPipe() // It stays open, as a terminal does.
	must(t, err)
	_, err = io.WriteString(typed, "sesame\n\nn\n") // the password, no outgoing heartbeat, and no
	must(t, err)
	out, _ := try(t, terminal)
	contains(t, out, "Password for sudo on ann@fra.test:", "Address for this heartbeat", "fra: install", "Go on? [y/N]", "nothing was changed")
	fra.run("mv /root/ann /etc/sudoers.d/")
	fra.distrust()
	w.setup(1, both, "Host key verification failed")
	fra.trust()
	if after := fingerprint(all...); after != before {
		t.Fatalf("the machines have changed:\n%s\nnow:\n%s", before, after)
	}

	for _, m := range all {
		key, _ := w.dmonitor("keygen")
		m.run("mkdir /etc/dmonitor; echo " + strings.TrimSpace(key) + " >/etc/dmonitor/cluster.key")
	}
	w.setup(1, both, "different cluster keys")
	for _, m := range all {
		m.run("rm -r /etc/dmonitor")
	}

	t.Log("A firewall that refuses looks like a machine without dmonitor, until the node runs.")
	wall("reject")
	w.setup(1, both, rule, "run the same command again")
	wall("accept")
	w.setup(0, both, "[1/1] tokyo: create secrets.d/ping") // the only step that needs the cluster
	w.setup(0, both, "Nothing has to be changed")
	fra.wantNodes("fra", "tokyo")
}
