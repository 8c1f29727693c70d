package confdir

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// What is valid and can never work is pointed out, and nothing else is.
func TestFlaws(t *testing.T) {
	t.Parallel()
	nodes, now := []string{"fra", "nyc", "tokyo"}, time.Date(2026, 11, 4, 12, 0, 0, 0, time.UTC)
	week := "weekly from 2026-11-02 09:00 Europe/Berlin ann@example.com, ntfy/bob"
	for _, tc := range []struct {
		name  string
		files map[string]string
		want  string
	}{
		{"nothing", map[string]string{"hosts.d/www.example.com/ssh": "nodes: [fra, tokyo]", "alert.d/ops@example.com": ""}, ""},
		{"a pattern in another case", map[string]string{"hosts.d/DB1/ping": "", "alert.d/ops@example.com": `hosts: ["db*"]`}, ""},
		{
			"a node that there isn't",
			map[string]string{"hosts.d/db/ssh": "nodes: [fra, tokio]"},
			"hosts.d/db/ssh: nodes: no node is known by the name tokio; did you mean tokyo?",
		},
		{
			"more sites than there are, in many files",
			map[string]string{"hosts.d/a/ssh": "agree: 4", "hosts.d/b/ssh": "agree: 4", "hosts.d/c/ssh": "agree: 4"},
			"hosts.d/a/ssh: agree: 4 nodes have to report DOWN, and this cluster has 3 nodes: no outage is ever reported (and 2 other files); " +
				"add nodes, or lower agree (DMONITOR_AGREE)",
		},
		{"a sender that wants nobody", map[string]string{"inbound.d/lab": "recipients: none"}, ""},
		{
			"patterns that match nothing",
			map[string]string{"hosts.d/db/ping": "recipients: ann@example.com", "alert.d/ops@example.com": "hosts: [db, wbe]\ntests: [pnig]"},
			`alert.d/ops@example.com: hosts: "wbe" matches nothing; correct or remove it
alert.d/ops@example.com: tests: "pnig" matches nothing; correct or remove it
alert.d/ops@example.com: ops@example.com is never notified; no check matches both hosts and tests, or each names its own recipients`,
		},
		{"others who are notified only instead", map[string]string{
			"hosts.d/db/ping": "", "alert.d/ops@example.com": "else: [boss@example.com, slack/boss]", "alert.d/slack/boss": "hosts: off",
		}, ""},
		{"another with a similar name, as advised", map[string]string{
			"hosts.d/db/ping": "", "alert.d/ops@example.com": "else: bosss@example.com", "alert.d/boss@example.com": "", "alert.d/bosss@example.com": "hosts: off",
		}, ""},
		{
			"others who don't exist",
			map[string]string{"hosts.d/db/ping": "", "alert.d/ops@example.com": "else: [bosss@example.com, slack/boss]", "alert.d/boss@example.com": ""},
			"alert.d/ops@example.com: else: there is no alert.d/bosss@example.com; did you mean boss@example.com? If not, create the file with the line \"hosts: off\"\n" +
				"alert.d/ops@example.com: else: there is no alert.d/slack/boss; create it: nobody knows how to reach this recipient",
		},
		{
			"a wrong port in a host's name",
			map[string]string{"hosts.d/db:54321x/tcp": ""},
			`hosts.d/db:54321x/tcp: host "db:54321x" is neither a name nor an address that a plugin could use; rename its folder, or write its address into the file _host there`,
		},
		{"which is OK if _host has an address", map[string]string{"hosts.d/db:54321x/tcp": "", "hosts.d/db:54321x/_host": "address: 192.0.2.7"}, ""},
		{"and with args", map[string]string{"hosts.d/db:54321x/tcp": "args: [db, 5432]", "hosts.d/2001:db8::5/ping": "", "hosts.d/192.0.2.7/ping": ""}, ""},
		{"people on call, who are notified of nothing else", map[string]string{
			"hosts.d/db/ping": "", "alert.d/rota/ops": "", "alert.d/ntfy/bob": "hosts: off\nturn_reminder: 24h", "oncall.d/ops": week,
		}, ""},
		{"a rota in recipients and in else", map[string]string{
			"hosts.d/db/ping": "recipients: rota/web", "alert.d/ntfy/bob": "else: rota/ops\nhosts: off", "oncall.d/ops": week, "oncall.d/web": week,
		}, ""},
		{
			"a rota that nothing uses, with somebody whom nobody can reach, and with a typing error",
			map[string]string{"alert.d/root@example.com": "", "alert.d/anne@example.com": "hosts: off", "oncall.d/ops": week},
			`oncall.d/ops: nothing uses this rota; create the file alert.d/rota/ops, or name the rota in recipients or else
oncall.d/ops:1: there is no alert.d/ann@example.com; did you mean anne@example.com? If not, create the file with the line "hosts: off"
oncall.d/ops:1: there is no alert.d/ntfy/bob; create it: nobody knows how to reach this recipient`,
		},
		{
			"rotas that don't exist",
			map[string]string{"hosts.d/db/ping": "recipients: rota/opps", "alert.d/rota/web": "", "oncall.d/ops": "daily from 2026-11-02 09:00 ann@example.com", "alert.d/rota/ops": ""},
			`hosts.d/db/ping: recipients: there is no oncall.d/opps; did you mean rota/ops?
alert.d/rota/web: there is no oncall.d/web; create it: until then, the operators are notified`,
		},
		{
			"hours without anybody on call",
			map[string]string{
				"alert.d/rota/now": "", "oncall.d/now": "2026-11-05 08:00 to 2026-12-05 08:00 Europe/Berlin ann@example.com",
				"alert.d/rota/nights": "", "oncall.d/nights": "mon-sun 18:00 to 08:00 ann@example.com\nsat,sun 08:00 to 18:00 bob@example.com",
				"alert.d/rota/over": "", "oncall.d/over": "2026-11-01 08:00 to 2026-11-02 08:00 ann@example.com",
				"alert.d/rota/soon": "", "oncall.d/soon": "2026-11-01 08:00 to 2026-11-06 08:00 ann@example.com",
			},
			`oncall.d/nights: nobody is on call until Wed 4 Nov 18:00 UTC, and again later; everybody in the rota is notified then; add a line for these hours
oncall.d/now: nobody is on call until Thu 5 Nov 08:00 CET; everybody in the rota is notified then; add a line for these hours
oncall.d/over: nobody is on call any more; everybody in the rota is notified then; add a line for these hours
oncall.d/soon: nobody is on call from Fri 6 Nov 08:00 UTC on; everybody in the rota is notified then; add a line for these hours`,
		},
		{
			"somebody who is notified only instead of others, and nobody names",
			map[string]string{"hosts.d/db/ping": "", "alert.d/root@example.com": "", "alert.d/bob@example.com": "hosts: off"},
			`alert.d/bob@example.com: bob@example.com is never notified; it has "hosts: off"; add it to notify in a file in people.d, or name it in a file in oncall.d or as else in another file`,
		},
		{
			"lines without effect, and a typing error in a swap",
			map[string]string{"alert.d/rota/ops": "turn_reminder: 24h", "oncall.d/ops": "2026-12-24 18:00 to 2026-12-26 09:00 bob@example.com\nweekly from 2026-11-02 09:00 ann@example.com, bobby@example.com, carol@example.com\n" +
				"2026-12-27 18:00 to 2026-12-28 09:00 carl@example.com\n2026-11-01 18:00 to 2026-11-02 08:00 carol@example.com\nsun 09:00 for 1h ann@example.com"},
			`oncall.d/ops:3: there is no alert.d/carl@example.com; did you mean carol@example.com? If not, create the file with the line "hosts: off"
oncall.d/ops:3: has no effect, because line 2 applies first; move it above that line
oncall.d/ops:5: has no effect, because line 2 applies first; move it above that line
alert.d/rota/ops: turn_reminder: has no effect for a rota; write it into the file of each person who wants it, such as alert.d/ann@example.com`,
		},
		{
			"hours that are over",
			map[string]string{"alert.d/ann@example.com": "when: 2026-11-01 08:00 to 18:00", "alert.d/bob@example.com": "when: [2026-11-01 08:00 to 18:00, mon 08:00 for 1h]\nturn_reminder: 24h"},
			`alert.d/ann@example.com: when: these hours are over, so ann@example.com is notified only if nobody else is; correct or remove the line
alert.d/bob@example.com: when: 1 window in the past; remove what is over
alert.d/bob@example.com: turn_reminder: bob@example.com is in no rota; add this name to a file in oncall.d`,
		},
		{"a group", map[string]string{"groups.d/web/hosts": "a\nb", "groups.d/web/ping": "", "alert.d/ops@example.com": `hosts: "@web"`}, ""},
		{"a group for patterns only", map[string]string{"groups.d/web/hosts": "a\nb", "hosts.d/a/ping": "", "alert.d/ops@example.com": `hosts: "@web"`}, ""},
		{
			"one mistake in a group of many hosts",
			map[string]string{"groups.d/web/hosts": "a\nb\nc", "groups.d/web/ping": "agree: 4"},
			"groups.d/web/ping: agree: 4 nodes have to report DOWN, and this cluster has 3 nodes: no outage is ever reported; add nodes, or lower agree (DMONITOR_AGREE)",
		},
		{
			"groups that change nothing, and one that there isn't",
			map[string]string{
				"groups.d/web/hosts": "a", "groups.d/db/hosts": "", "groups.d/db/ping": "", "groups.d/mail/ping": "", "hosts.d/a/ping": "", "alert.d/ops@example.com": `hosts: [a, "@wbe"]`,
			},
			`alert.d/ops@example.com: hosts: there is no group "wbe"; did you mean @web?
groups.d/db/hosts: the group db has no hosts; write one host a line
groups.d/mail: the group mail has no list of hosts; write them into the file hosts there, one a line
groups.d/web: the group web has no tests; create an empty file named like a test there, such as ping`,
		},
		{
			"a recipient of a group without hosts",
			map[string]string{"groups.d/db/hosts": "", "groups.d/db/ping": "", "hosts.d/a/ping": "", "alert.d/dba@example.com": `hosts: "@db"`, "alert.d/ops@example.com": `hosts: [a, "@db"]`},
			`alert.d/dba@example.com: dba@example.com is never notified; the group db has no hosts
groups.d/db/hosts: the group db has no hosts; write one host a line`,
		},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			for file, text := range tc.files {
				write(t, filepath.Join(dir, file), text)
			}
			s, problems := Read(os.DirFS(dir), Defaults{})
			if len(problems) > 0 {
				t.Fatal(problems)
			}
			catalog := s.Catalog("fra")
			got := ""
			if err := append(Flaws(catalog, nodes, 3), FlawsOnCall(catalog, now)...).Err(); err != nil {
				got = err.Error()
			}
			if got != tc.want {
				t.Errorf("got:\n%s\nwant:\n%s", got, tc.want)
			}
		})
	}
}

// A name with letters that the DNS doesn't have is refused with the form that it has.
func TestNameWithUmlaut(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	write(t, filepath.Join(dir, "hosts.d/München.example/https"), "")
	write(t, filepath.Join(dir, "hosts.d/www/_host"), "address: zürich.example\nparents: [köln.example/ping]\n")
	write(t, filepath.Join(dir, "nodes.txt"), "düsseldorf.example\n")
	_, problems := Read(os.DirFS(dir), Defaults{})
	if len(problems) != 4 {
		t.Fatalf("%d problems: %v", len(problems), problems)
	}
	for _, want := range []string{
		"rename it to xn--mnchen-3ya.example,", "write xn--zrich-kva.example,", "write xn--kln-sna.example,", "write xn--dsseldorf-q9a.example,",
	} {
		if !strings.Contains(problems.Err().Error(), want) {
			t.Errorf("no %q in\n%v", want, problems.Err())
		}
	}
}

// A node may be known by several names, so their number says nothing about sites.
func TestFlawsCountNodes(t *testing.T) {
	t.Parallel()
	d := events.Definition{
		Agree: 3,
		Host:  "a", Test: "ssh",
	}
	c := events.Catalog{Checks: map[events.Check]events.Definition{d.Check: d}}
	got := Flaws(c, []string{"fra", "fra-example-com", "nyc", "nyc-example-com"}, 2)
	if want := "3 nodes have to report DOWN, and this cluster has 2 nodes"; len(got) != 1 || !strings.Contains(got[0].String(), want) {
		t.Errorf("got %v, want %q", got, want)
	}
}
