package guard_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/guard"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// files are texts by path.
type files map[string]string

// gone is the text of a file that an edit removes.
const gone = "\x00"

func (f files) with(edits files) files {
	all := files{}
	maps.Copy(all, f)
	maps.Copy(all, edits)
	maps.DeleteFunc(all, func(_, text string) bool { return text == gone })
	return all
}

func (f files) catalog(t testing.TB) events.Catalog {
	t.Helper()
	return f.sealedWith(t, nil)
}

// sealedWith returns the catalog of a cluster with a key; nil: without one.
func (f files) sealedWith(t testing.TB, ring *key.Ring) events.Catalog {
	t.Helper()
	now, folder := time.Date(2026, 11, 3, 12, 0, 0, 0, time.UTC), fstest.MapFS{}
	for name, text := range f {
		folder[name] = &fstest.MapFile{Data: []byte(text), Mode: 0o600, ModTime: now}
	}
	read, problems := confdir.Read(folder, confdir.Defaults{})
	secrets := source.Secrets{Node: "fra", Key: func() *key.Ring { return ring }}
	c, err := source.Compile(source.Folder{Name: "fra", Snapshot: read}, source.Spelling{}, secrets, now)
	if err != nil || len(problems) > 0 {
		t.Fatal(err, problems)
	}
	return events.Merge([]events.Contribution{c})
}

const weekly = "weekly from 2026-01-05 09:00 UTC "

// team has an operator who gets no check, a rota and a chat for the web servers, and a person for the database.
var team = files{
	"alert.d/boss@example.com": "hosts: off\noperator: true",
	"alert.d/rota/web":         "hosts: [web*]", "oncall.d/web": weekly + "bob@example.com",
	"alert.d/slack/web": "hosts: [web*]\nurl: '{{secret.slack}}'", "secrets.d/slack": "https://hooks.example.com/hush",
	"alert.d/ntfy/ann": "hosts: off\nurl: https://ntfy.example.com/ann", "people.d/ann": "notify: [ntfy/ann]",
	"hosts.d/web1/ssh": "", "hosts.d/web2/ssh": "", "hosts.d/db/ssh": "recipients: [person/ann]",
	"inbound.d/prom": "recipients: [rota/web]\nrules:\n- labels: {team: db}\n  recipients: [person/ann]",
	"secrets.d/ping": strings.Repeat("x", 32), "cluster.yaml": "smtp_url: smtp://mail.example.com",
}

func TestJudge(t *testing.T) {
	t.Parallel()
	const (
		login     = "secrets: [db]\nrecipients: [ann@example.com]"
		job       = "expect: every 1h\nrecipients: [ann@example.com]"
		heartbeat = "smtp_url: smtp://mail.example.com\nheartbeat_url: '{{secret.%s}}'"
	)
	for _, c := range []struct {
		rule         string
		before, edit files    // before changes the team's files
		want         []string // the start of "kind: text"
	}{
		{"no change is no damage", nil, nil, nil},
		{"a new check with recipients", nil, files{"hosts.d/web3/ssh": ""}, nil},
		{"a new check without recipients", nil, files{"hosts.d/mx/ssh": ""}, []string{"last_resort: 1 check (mx/ssh) would reach only the operators"}},
		{"and without operators", files{"alert.d/boss@example.com": gone}, files{"hosts.d/mx/ssh": ""}, []string{"nobody: 1 check (mx/ssh) would reach nobody"}},
		{
			"an operator who can't be reached is no last resort",
			files{"alert.d/boss@example.com": gone, "alert.d/person/kim": "hosts: off\noperator: true"},
			files{"hosts.d/mx/ssh": ""},
			[]string{"nobody: 1 check (mx/ssh) would reach nobody"},
		},
		{
			"unless somebody stands in for that operator",
			files{"alert.d/boss@example.com": gone, "alert.d/person/kim": "hosts: off\noperator: true\nelse: [bob@example.com]"},
			files{"hosts.d/mx/ssh": ""},
			[]string{"last_resort: 1 check (mx/ssh)"},
		},
		{"nobody is wanted", nil, files{"hosts.d/mx/ssh": "recipients: none", "hosts.d/web1/ssh": "recipients: none"}, nil},
		{"an old orphan", files{"hosts.d/mx/ssh": ""}, files{"hosts.d/mx/ssh": "interval: 9m"}, nil},
		{"an old orphan excuses no new one", files{"hosts.d/mx/ssh": ""}, files{"hosts.d/ns/ssh": ""}, []string{"last_resort: 1 check (ns/ssh)"}},
		{"an old orphan loses the operators", files{"hosts.d/mx/ssh": ""}, files{"alert.d/boss@example.com": gone}, []string{"nobody: 1 check (mx/ssh)"}},
		{"one of two recipients goes", nil, files{"alert.d/slack/web": gone, "secrets.d/slack": gone}, nil},
		{"a person goes", nil, files{"people.d/ann": gone}, []string{"last_resort: 1 check and 1 sender (db/ssh, inbound.d/prom)"}},
		{"her only step goes", nil, files{"alert.d/ntfy/ann": gone}, []string{"last_resort: 1 check and 1 sender"}},
		{"somebody stands in for her", files{"alert.d/person/ann": "hosts: off\nelse: [kim@example.com]"}, files{"people.d/ann": gone}, nil},

		{"the rota's file goes", nil, files{"oncall.d/web": gone}, []string{"last_resort: 1 sender", "rota: 2 checks (web1/ssh, web2/ssh) would lose the rota"}},
		{"the rota matches no more", nil, files{"alert.d/rota/web": "hosts: [web1]"}, []string{"rota: 1 check (web2/ssh)"}},
		{
			"the rota dies, and somebody stands in",
			files{"alert.d/rota/web": "hosts: [web*]\nelse: [kim@example.com]", "alert.d/slack/web": gone},
			files{"oncall.d/web": gone},
			[]string{"rota: 2 checks and 1 sender (web1/ssh, web2/ssh, inbound.d/prom) would"},
		},
		{
			"a long list is cut",
			files{"hosts.d/web3/ssh": "", "hosts.d/web4/ssh": ""},
			files{"alert.d/rota/web": gone},
			[]string{"rota: 4 checks (web1/ssh, web2/ssh, web3/ssh and 1 more)"},
		},
		{"the rota wants other tests", nil, files{"alert.d/rota/web": "hosts: [web*]\ntests: [https]"}, []string{"rota: 2 checks"}},
		{
			"a host leaves the rota's group",
			files{"alert.d/rota/web": "hosts: ['@web']", "groups.d/web/hosts": "web1\nweb2"},
			files{"groups.d/web/hosts": "web1"},
			[]string{"rota: 1 check (web2/ssh)"},
		},
		{
			"the stand-in of a dead recipient goes",
			files{"alert.d/person/kim": "hosts: [mx]\nelse: [slack/web]", "hosts.d/mx/ssh": ""},
			files{"alert.d/slack/web": gone},
			[]string{"last_resort: 1 check (mx/ssh)"},
		},
		{"a check names only the chat", nil, files{"hosts.d/web1/ssh": "recipients: [slack/web]"}, []string{"rota: 1 check (web1/ssh)"}},
		{"a check changes its rota", nil, files{"hosts.d/web1/ssh": "recipients: [rota/db]", "oncall.d/db": weekly + "kim@example.com"}, nil},
		{
			"one of two rotas stops working",
			files{"hosts.d/web1/ssh": "recipients: [rota/db, rota/web]", "oncall.d/db": weekly + "kim@example.com"},
			files{"oncall.d/db": gone},
			[]string{"rota: 1 check (web1/ssh)"},
		},
		{"a sender loses its rota", nil, files{"inbound.d/prom": "recipients: [slack/web]"}, []string{"rota: 1 sender (inbound.d/prom)"}},
		{
			"the rule with the rota goes",
			files{"inbound.d/am": "recipients: [slack/web]\nrules:\n- labels: {team: web}\n  recipients: [rota/web]"},
			files{"inbound.d/am": "recipients: [slack/web]"},
			[]string{"rota: 1 sender (inbound.d/am)"},
		},
		{"a new sender without recipients", nil, files{"inbound.d/new": ""}, []string{"last_resort: 1 sender (inbound.d/new)"}},
		{"somebody takes all its alerts", files{"alert.d/all@example.com": ""}, files{"inbound.d/new": ""}, nil},

		{"a channel's secret goes", nil, files{"secrets.d/slack": gone}, []string{"secret: secrets.d/slack would be gone, and alert.d/slack/web can't"}},
		{"it was missing before", files{"secrets.d/slack": gone}, files{"hosts.d/web3/ssh": ""}, nil},
		{"a new check has only that channel", files{"secrets.d/slack": gone}, files{"hosts.d/mx/ssh": "recipients: [slack/web]"}, []string{"last_resort: 1 check"}},
		{"an unused secret goes", files{"secrets.d/old": "unused"}, files{"secrets.d/old": gone}, nil},
		{"a check's secret goes", files{"hosts.d/db/mysql": login, "secrets.d/db": "a:secret"}, files{"secrets.d/db": gone}, []string{"secret: secrets.d/db would be gone, and db/mysql"}},
		{"a group without its secret grows", files{"groups.d/db/mysql": login, "groups.d/db/hosts": "a"}, files{"groups.d/db/hosts": "a\nb"}, nil},
		{"a sender's key is missing", nil, files{"inbound.d/new": "recipients: none\nkey: '{{secret.new}}'"}, []string{"secret: secrets.d/new is in no source"}},
		{"ping goes", files{"hosts.d/db/backup": job}, files{"secrets.d/ping": gone}, []string{"secret: secrets.d/ping would be gone, and db/backup, inbound.d/prom"}},
		{"ping is yet to be created", files{"secrets.d/ping": gone}, files{"hosts.d/db/backup": job}, nil},
		{
			"the outgoing heartbeat has a misspelt secret",
			files{"secrets.d/heartbeat": "https://example.com/hush", "cluster.yaml": fmt.Sprintf(heartbeat, "heartbeat")},
			files{"cluster.yaml": fmt.Sprintf(heartbeat, "haertbeat")},
			[]string{"secret: secrets.d/haertbeat is in no source, and heartbeat_url"},
		},
		{
			"the mail server's password is missing", nil,
			files{"cluster.yaml": "smtp_url: smtp://me@mail.example.com\nsmtp_password: '{{secret.smtp}}'"},
			[]string{"secret: secrets.d/smtp is in no source, and the mail server"},
		},
		{
			"the client secret of OAuth goes",
			files{
				"secrets.d/smtp-oauth": "a client secret",
				"cluster.yaml":         "smtp_url: smtp://me@mail.example.com\nsmtp_oauth: {token_url: 'https://id.example.com', client_id: id, client_secret: '{{secret.smtp-oauth}}'}",
			},
			files{"secrets.d/smtp-oauth": gone},
			[]string{"secret: secrets.d/smtp-oauth would be gone, and the mail server"},
		},
		{"the mail server goes", nil, files{"cluster.yaml": gone}, []string{"mail_server: the mail server in cluster.yaml would be gone, and the mails to bob@"}},
		{"it moves", nil, files{"cluster.yaml": "smtp_url: smtp://other.example.com"}, nil},
		{"nobody gets mail", files{"alert.d/boss@example.com": gone, "oncall.d/web": weekly + "ann"}, files{"cluster.yaml": gone}, nil},
	} {
		t.Run(c.rule, func(t *testing.T) {
			before := team.with(c.before)
			wantDamage(t, before, before.with(c.edit), c.want...)
		})
	}
}

func TestAClusterThatNotifiesNobody(t *testing.T) {
	t.Parallel()
	silent := files{"hosts.d/db/mysql": "secrets: [db]", "secrets.d/db": "a:secret"}
	wantDamage(t, files{}, silent)
	wantDamage(t, silent, silent.with(files{"hosts.d/web/ssh": "", "inbound.d/prom": "", "secrets.d/db": gone}))
	wantDamage(t, silent, silent.with(files{"alert.d/web@example.com": "hosts: [web*]"}))
	wantDamage(t, silent, silent.with(files{"cluster.yaml": "heartbeat_url: '{{secret.beat}}'"}), "secret: secrets.d/beat")
	wantDamage(t, silent, files{}, "last_check")
	wantDamage(t, silent.with(files{"alert.d/ops@example.com": ""}), silent, "last_recipient", "nobody: 1 check")
}

func TestAnotherPing(t *testing.T) {
	t.Parallel()
	newRing := func() *key.Ring {
		ring, err := key.Parse("test", []byte(key.New()))
		if err != nil {
			t.Fatal(err)
		}
		return ring
	}
	ring := newRing()
	unused := team.with(files{"inbound.d/prom": gone})
	used := team.with(files{"hosts.d/db/backup": "expect: every 1h\nrecipients: [ann@example.com]"})
	other := files{"secrets.d/ping": strings.Repeat("y", 32)}
	for _, c := range []struct {
		rule          string
		before, after events.Catalog
		want          []string
	}{
		{
			"jobs and senders have the old one", used.sealedWith(t, ring), used.with(other).sealedWith(t, ring),
			[]string{"secret: secrets.d/ping would get another value, from fra, which changes the address or key of db/backup, inbound.d/prom"},
		},
		{"the value stays", used.sealedWith(t, ring), used.sealedWith(t, ring), nil},
		{"only new jobs use it", unused.sealedWith(t, ring), used.with(other).sealedWith(t, ring), nil},
		{"its users go", used.sealedWith(t, ring), unused.with(other).sealedWith(t, ring), nil},
		{"the cluster key changes", used.sealedWith(t, ring), used.sealedWith(t, newRing()), nil},
		{"the cluster gets a key", used.catalog(t), used.sealedWith(t, ring), nil},
	} {
		t.Run(c.rule, func(t *testing.T) { wantJudged(t, c.before, c.after, c.want...) })
	}
}

// BenchmarkJudge has 100,000 checks, and 100 files with patterns in alert.d.
func BenchmarkJudge(b *testing.B) {
	many := team.with(files{"inbound.d/am": ""})
	for i := range 100 {
		many[fmt.Sprintf("alert.d/r%d@example.com", i)] = fmt.Sprintf("hosts: ['*.t%d.example.com']", i)
	}
	large := func(f files) events.Catalog {
		c := f.catalog(b)
		for i := range 100_000 {
			var d events.Definition
			d.Check = events.Check{Host: fmt.Sprintf("h%d.t%d.example.com", i, i%100), Test: "ssh"}
			c.Checks[d.Check] = d
		}
		return c
	}
	before := large(many)
	for name, edit := range map[string]files{
		"unchanged":         nil,
		"checks changed":    {"hosts.d/web3/ssh": "", "hosts.d/web1/ssh": "recipients: none"},
		"recipient removed": {"alert.d/r7@example.com": gone},
	} {
		b.Run(name, func(b *testing.B) {
			after := large(many.with(edit))
			for b.Loop() {
				guard.Judge(guard.Change{Before: before, After: after})
			}
		})
	}
}

func wantDamage(t *testing.T, before, after files, want ...string) {
	t.Helper()
	wantJudged(t, before.catalog(t), after.catalog(t), want...)
}

func wantJudged(t *testing.T, before, after events.Catalog, want ...string) {
	t.Helper()
	var got []string
	for _, d := range guard.Judge(guard.Change{Before: before, After: after}) {
		got = append(got, string(d.Kind)+": "+d.Text)
	}
	if !slices.EqualFunc(got, want, strings.HasPrefix) {
		t.Errorf("got %q, want %q", got, want)
	}
}
