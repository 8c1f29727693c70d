//go:build setup

package setup

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// team is the example team: its nodes, its other services, and its admin.
type team struct {
	*world
	*reader
	outside      *outside
	alertmanager string // its address
	drills       int
}

func newTeam(t *testing.T) *team {
	t.Helper()
	w := newWorld(t)
	w.add("tokyo.example.com", "fra.example.com", "nyc.example.com")
	s := &team{world: w, outside: newOutside(w), reader: newReader(w)}
	for _, m := range w.machines {
		s.outside.trustedBy(m)
	}
	return s
}

// TestTeam begins "A team's setup" with empty machines.
func TestTeam(t *testing.T) {
	t.Parallel()
	s := newTeam(t)
	s.ahead = slices.DeleteFunc(rig.Session(t, teamPage), func(c rig.Typed) bool { return strings.Contains(c.Command, "before-git") })
	s.followTeamPage()
}

// followTeamPage follows "A team's setup". After each of its events, an outage, a beat and an alert reach whoever is on call.
func (s *team) followTeamPage() {
	t := s.t
	nodes := s.machines
	s.typeUpTo("dmonitor validate")
	// The example differs in two places: our authority stands in for Let's Encrypt, and Ann's turn has just begun.
	s.mustRun("echo 'acme_url: " + acmeURL + "' >>cluster.yaml")
	s.mustRun("sed -i 's/2026-11-02/" + time.Now().AddDate(0, 0, -2).Format(time.DateOnly) + "/' oncall.d/ops")
	s.typeUpTo("git push")
	for _, m := range nodes { // People take longer to store the token than the nodes to hear of people.d/ci.
		s.await("you", curlAt(m)+withToken("ci")+"https://monitor.example.com/api/v1/status", "{")
	}
	s.typeUpTo("git rm")
	if out := s.mustRun(s.job("check")); strings.Count(out, "\n") > 1 {
		t.Errorf("validate has notes on the example:\n%s", out)
	}
	s.startAlertmanager()
	s.drill("ann")
	s.wantBacktest("true", "no difference")
	s.wantBacktest("echo 'for: 1h' >>hosts.d/shop.example.com/https", "because it was shorter than 1 h; it lasted ")

	t.Log("A colleague leaves.")
	s.wantRefused("rm people.d/ann", "oncall.d/ops")
	s.wantRefused("sed -i s/secret.ntfy/secret.nfty/ alert.d/ntfy/*", "nfty")
	s.typeUpTo("ssh-keygen")
	if s.drills < 2 { // The next drill must not be the job's fourth outage, which is flapping.
		s.drill("bob")
	}
	s.wantAllWell()
	nodes[0].want(2, "dmonitor login ann", "people.d/ann")

	t.Log("The first node is destroyed, and replaced.")
	nodes[0].stop()
	s.runBackup(0) // The job needs no particular node.
	s.replace(nodes[0])
	s.skip() // The world has told ssh of the new host key.
	s.typeUpTo("--restore")
	s.drill("bob")

	t.Log("All nodes are lost. The backup is from Ann's time.")
	for _, m := range nodes {
		m.stop()
	}
	s.replace(nodes...)
	s.fetchInVain()
	s.typeUpTo("dmonitor apply")
	s.drill("ann")
	s.typeTheRest()
	s.drill("bob")

	s.wantNoWarning()
}

// fetchInVain repeats each line that fetches a file from a node, as a cron job does after the nodes are lost. The copies must stay.
func (s *team) fetchInVain() {
	const sums = "sha256sum ~/dmonitor.backup ~/vault/{cluster.key,ci-token,prometheus-token}"
	before := s.mustRun(sums)
	for _, c := range rig.Session(s.t, teamPage) {
		if !strings.Contains(c.Command, "> ~/") {
			continue
		}
		if _, code := s.on(c.On, c.Command); code == 0 {
			s.t.Errorf("without nodes, this reports no failure: %s", c.Command)
		}
	}
	if s.mustRun(sums) != before {
		s.t.Fatal("a copy has changed")
	}
}

// wantNoWarning wants that nobody was warned of what setup repairs itself.
func (s *team) wantNoWarning() {
	var titles []string
	for _, p := range s.outside.Pushes() {
		titles = append(titles, p.Title)
	}
	for _, mail := range s.outside.Mail.All() {
		titles = append(titles, smtptest.Parse(s.t, mail.Data).Get(s.t, "Subject"))
	}
	s.t.Logf("all notifications:\n%s", strings.Join(titles, "\n"))
	for _, title := range titles {
		if strings.Contains(title, "WARNING") {
			s.t.Errorf("somebody got %q", title)
		}
	}
}

func (s *team) replace(machines ...*machine) {
	for _, m := range machines {
		m.replace()
		s.outside.trustedBy(m)
	}
}

// wantRefused wants the CI job's command to fail after a change of the files, and to name something.
func (s *team) wantRefused(change, named string) {
	s.t.Helper()
	out, code := s.on("you", strings.Replace(s.job("apply"), "DMONITOR_TOKEN", change+" && DMONITOR_TOKEN", 1))
	s.t.Logf("after %s:\n%s", change, out)
	if code != 1 || !strings.Contains(out, named) {
		s.t.Fatalf("exit code %d, want 1 and %q", code, named)
	}
}

// startAlertmanager starts a real one with the page's file. It only waits less.
func (s *team) startAlertmanager() {
	folder := unpack(s.world, "alertmanager", "prometheus-alertmanager")
	rig.Write(s.t, s.file("alertmanager.yml"), strings.Replace(s.example("# alertmanager.yml"), "route:\n", "route:\n  group_wait: 0s\n  group_interval: 2s\n", 1))
	s.alertmanager = testkit.FreeAddr(s.t)
	// Debian's program reads its templates from /usr/share.
	s.background(s.shell(fmt.Sprintf("mount --bind %q/usr/share /usr/share && exec %[1]q/usr/bin/prometheus-alertmanager "+
		"--config.file=alertmanager.yml --storage.path=alerts --web.listen-address=%s --cluster.listen-address=", folder, s.alertmanager)))
}

// alert does what Prometheus does. An alert whose end is now is resolved.
func (s *team) alert(name string, began, ends time.Time) {
	s.mustRun(fmt.Sprintf(`curl -fsS --retry 10 --retry-connrefused -H 'Content-Type: application/json' http://%s/api/v2/alerts `+
		`-d '[{"labels":{"alertname":%q,"instance":"queue.example.com:9100"},"startsAt":%q,"endsAt":%q}]'`,
		s.alertmanager, name, began.Format(time.RFC3339), ends.Format(time.RFC3339)))
}

// runBackup runs the page's line of the crontab, with a job that ends with this exit code.
func (s *team) runBackup(code int) {
	_, report, _ := strings.Cut(s.example("0 3 * * *"), ";")
	s.mustRun(fmt.Sprintf("(exit %d);%s", code, report))
}

// drill breaks the shop, the nightly job and something that Prometheus watches. Only one person's phone may get that, and the ends. Before
// and afterwards, all is well. Mail and the outgoing heartbeat work, too.
func (s *team) drill(onCall string) {
	s.t.Helper()
	heartbeats := s.outside.Heartbeats.Load()
	s.wantAllWell()
	s.drills++
	before, began, name := len(s.outside.Pushes()), time.Now(), fmt.Sprint("QueueFull", s.drills)
	all := []string{"shop.example.com", "db.example.com", name}

	s.outside.ShopIsDown.Store(true)
	s.runBackup(1)
	s.alert(name, began, began.Add(time.Hour))
	s.awaitPushes(before, onCall, "DOWN", all)
	s.await("fra", "dmonitor status | grep DOWN", "shop.example.com/https") // The push may be about another check of the shop.

	s.outside.ShopIsDown.Store(false)
	s.runBackup(0)
	s.alert(name, began, time.Now())
	s.awaitPushes(before, onCall, "UP", all)
	s.wantAllWell()

	mails := len(s.outside.Mail.All())
	s.await("tokyo", "dmonitor notify --test "+onCall+"@example.com", "delivered")
	s.outside.Mail.Wait(s.t, mails+len(s.machines))
	s.eventually("an outgoing heartbeat", func() bool { return s.outside.Heartbeats.Load() > heartbeats })
}

// awaitPushes waits until the pushes after the first ones have said a word about each of some things.
func (s *team) awaitPushes(first int, to, word string, things []string) {
	s.t.Helper()
	defer func() {
		for _, p := range s.outside.Pushes()[first:] {
			s.t.Logf("to %s: %s", p.Topic, p.Title)
		}
	}()
	for _, thing := range things {
		says := func(p push) bool {
			return strings.Contains(p.Title, word) && strings.Contains(p.Title+p.Message, thing)
		}
		s.eventually(word+" about "+thing, func() bool { return slices.ContainsFunc(s.outside.Pushes()[first:], says) })
		for _, p := range s.outside.Pushes()[first:] {
			if says(p) && p.Topic != to {
				s.t.Errorf("%s got %q, but %s is on call", p.Topic, p.Title, to)
			}
		}
	}
}

// wantAllWell wants OK from every node, and its status page and its metrics over HTTPS.
func (s *team) wantAllWell() {
	s.t.Helper()
	for _, m := range s.machines {
		s.await(m.hostname(), "dmonitor status", "dmonitor itself: OK (3 of 3 nodes up")
		s.await("you", curlAt(m)+"https://status.example.com/", "Example Shop")
		s.await("you", curlAt(m)+withToken("prometheus")+"https://monitor.example.com/metrics", "dmonitor_build_info")
	}
}

// curlAt begins a command that asks one node, whatever the name in the address.
func curlAt(m *machine) string { return "curl -fsS --connect-to ::" + m.Name + ": " }

func withToken(name string) string {
	return `-H "Authorization: Bearer $(cat ~/vault/` + name + `-token)" `
}

// await repeats a command until it succeeds, and prints a text.
func (s *team) await(prompt, command, text string) {
	s.t.Helper()
	var out string
	done := false
	defer func() {
		if !done {
			s.t.Logf("%s# %s\n%s", prompt, command, out)
		}
	}()
	s.eventually(command+" to print "+text, func() bool {
		var code int
		out, code = s.on(prompt, command)
		done = code == 0 && strings.Contains(out, text)
		return done
	})
}

// wantBacktest runs the job for merge requests after a change, and checks the file that the merge request links to.
func (s *team) wantBacktest(change, want string) {
	s.t.Helper()
	job := strings.Replace(s.job("trial"), "DMONITOR_TOKEN", change+" && DMONITOR_TOKEN", 1)
	if out := s.mustRun(strings.TrimSuffix(job, ")") + " && cat trial.txt)"); !strings.Contains(out, want) {
		s.t.Errorf("after %s, the backtest lacks %q:\n%s", change, want, out)
	}
}
