package confdir

import (
	"errors"
	"fmt"
	"io/fs"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func oneFile(name, text string, mode fs.FileMode) fstest.MapFS {
	return fstest.MapFS{name: {Data: []byte(text), Mode: mode}}
}

func TestClusterFile(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		text     string
		mode     fs.FileMode
		want     events.Cluster
		password string
	}{
		{
			"smtp_url: smtp://dmonitor@mail.example.com\nsmtp_password: \"{{secret.smtp}}\"\nmail_from: Ops <ops@example.com>\nurl: https://monitor.example.com/\n", 0o644,
			events.Cluster{
				SMTPURL: "smtp://dmonitor@mail.example.com", Password: "smtp", Secrets: []string{"smtp"}, MailFrom: "Ops <ops@example.com>", URL: "https://monitor.example.com",
			},
			"",
		},
		{"smtp_url: smtps://a%40b:hunter%402@mail:465?verify=no", 0o640, events.Cluster{SMTPURL: "smtps://a%40b@mail:465?verify=no", Password: ClusterFile}, "hunter@2"},
		{"smtp_url: smtp://a@mail\nsmtp_password: 0012", 0o600, events.Cluster{SMTPURL: "smtp://a@mail", Password: ClusterFile}, "0012"},
		{
			"smtp_url: smtp://{{secret.user}}:{{ secret.smtp }}@mail", 0o644,
			events.Cluster{SMTPURL: "smtp://{{secret.user}}@mail", Password: "smtp", Secrets: []string{"smtp", "user"}},
			"",
		},
		{
			"https: auto\nacme_url: https://ca.test/dir\nacme_email: a@b.test\nacme_skip: [B.test, a.test]\nhttps_port: 8443", 0o644,
			events.Cluster{HTTPS: &events.HTTPS{Authority: "https://ca.test/dir", Contact: "a@b.test", Skip: []string{"a.test", "b.test"}, HTTPSPort: 8443}},
			"",
		},
		{"url: https://a.test\nhttps: off\nacme_url: https://ca.test/dir", 0o644, events.Cluster{URL: "https://a.test"}, ""},
		{`smtp_url: "{{secret.all}}"`, 0o644, events.Cluster{SMTPURL: "{{secret.all}}", Secrets: []string{"all"}}, ""},
	} {
		s, problems := Read(oneFile(ClusterFile, c.text, c.mode), Defaults{})
		if len(problems) > 0 || s.Cluster == nil || !reflect.DeepEqual(*s.Cluster, c.want) || s.Values[events.ClusterSecret].Reveal() != c.password {
			t.Errorf("%q: got %+v, %v", c.text, s.Cluster, problems)
		}
	}
	if s, problems := Read(oneFile(ClusterFile, "# later\n", 0o644), Defaults{}); !s.Empty() || len(problems) > 0 {
		t.Errorf("a file without settings is %+v, %v", s.Cluster, problems)
	}
}

func TestMistakesWithSecretsByName(t *testing.T) {
	t.Parallel()
	const hook, provider = "alert.d/webhook/ops", "issuer: https://id.example.com\nclient_id: a\n"
	for _, c := range []struct{ file, text, want string }{
		{ClusterFile, "url: https://a.example.com\nhttps: yes", ":2: https: want auto or off"},
		{ClusterFile, "url: http://a.example.com\nhttps: auto", ":2: https: auto needs a url with https"},
		{ClusterFile, "url: https://192.0.2.1\nhttps: auto", ":2: https: auto needs a url with https"},
		{ClusterFile, "url: https://a.example.com/monitor\nhttps: auto", ":2: https: auto needs a url with https"},
		{ClusterFile, "acme_url: http://ca.example.com", ":1: acme_url: not the address"},
		{ClusterFile, "acme_root: /etc/ssl/root.pem", ":1: acme_root: want certificates in PEM"},
		{ClusterFile, "acme_email: ops", ":1: acme_email: want one mail address"},
		{ClusterFile, "acme_skip: [https://a/]", ":1: acme_skip: want a short list"},
		{ClusterFile, "https_port: 0", ":1: https_port: want a port"},
		{ClusterFile, "https_port: 80", ":1: http_port and https_port are the same"},
		{ClusterFile, "smtp_uri: smtp://a", "did you mean smtp_url?"},
		{ClusterFile, "smtp_url: mail.example.com:25", ":1: smtp_url: not the address of a mail server; write smtp://"},
		{ClusterFile, "smtp_url: smtp://a:hunter2/x@mail", ":1: smtp_url: not the address"},
		{ClusterFile, "smtp_url: smtp://mail:99999", "the port is not"},
		{ClusterFile, "smtp_url: smtps://mail?tls=off", "an option is not known"},
		{ClusterFile, "smtp_url: smtp://a@mail", "there is no password"},
		{ClusterFile, "smtp_url: smtp://a:hunter2@mail", ":1: mode 0644 is too open"},
		{ClusterFile, "smtp_url: smtp://a@mail\nsmtp_password: hunter2", ":2: mode 0644 is too open"},
		{ClusterFile, "smtp_url: smtp://a:hunter2@mail\nsmtp_password: '{{secret.a}}'", "has a password, too"},
		{ClusterFile, "smtp_url: smtp://mail\nsmtp_password: '{{secret.a}}'", "names no user"},
		{ClusterFile, "smtp_url: smtp://a@mail?tls=off\nsmtp_password: '{{secret.a}}'", "in the clear"},
		{ClusterFile, "smtp_password: '{{secret.a}}'", "there is no smtp_url"},
		{ClusterFile, "smtp_url: smtp://a@mail\nsmtp_password: {{secret.a}}", ":2: YAML takes this {{ for a bracket"},
		{ClusterFile, "smtp_url: smtp://a@mail\nsmtp_password: '{{secret.ping}}'", ":2: smtp_password: the secret ping is reserved"},
		{ClusterFile, "mail_from: nobody", ":1: mail_from: want one mail address"},
		{ClusterFile, "url: monitor.example.com", "want the address at which people open the page"},
		{ClusterFile, "url: https://a:hunter2@monitor.example.com", "an address with a login"},
		{ClusterFile, "url: '{{secret.a}}'", "placeholders don't work here"},
		{ClusterFile, "url: https://monitor.example.com:99999", ":1: url: \"https://monitor.example.com:99999\": the port is not 1 to 65535"},
		{ClusterFile, "public_url: https://jobs.example.com:0", "the port is not 1 to 65535"},
		{ClusterFile, "heartbeat_url: https://hc.test:99999/hunter2", ":1: heartbeat_url: the port is not 1 to 65535"},
		{ClusterFile, "heartbeat_url: https://hc.test:99999/{{secret.a}}", ":1: heartbeat_url: the port is not 1 to 65535"},
		{ClusterFile, "acme_url: https://ca.test:65536/dir", ":1: acme_url: the port is not 1 to 65535"},
		{ClusterFile, "public_url: jobs.example.com", ":1: public_url: \"jobs.example.com\": want the address at which jobs reach any node"},
		{ClusterFile, "public_url: https://a:hunter2@jobs.example.com", "an address with a login"},
		{ClusterFile, "public_url: '{{secret.a}}'", "placeholders don't work here"},
		{ClusterFile, "public_listen: 8081", ":1: public_listen: want a colon and a port"},
		{ClusterFile, "public_listen: https://jobs.example.com", ":1: public_listen: want a colon and a port"},
		{ClusterFile, "public_listen: ':99999'", ":1: public_listen: the port is not 1 to 65535"},
		{ClusterFile, "public_listen: ':0'", ":1: public_listen: the port is not 1 to 65535"},
		{ClusterFile, "public_listen: jobs.example.com:8081", "a name belongs into public_url"},
		{ClusterFile, "https: auto\npublic_listen: ':443'", ":2: public_listen: https: auto has port 443"},
		{ClusterFile, "https: auto\nhttp_port: 8081\npublic_listen: ':08081'", ":3: public_listen: https: auto has port 8081"},
		{ClusterFile, "https: auto\npublic_url: https://example.com/jobs", ":2: public_url: https: auto needs a name"},
		{ClusterFile, "https: auto\npublic_listen: ':8081'\npublic_url: https://jobs.example.com:8081", ":3: public_url: port 8081 of public_listen has no"},
		{ClusterFile, "heartbeat_url: https://hc.test/hunter2", ":1: mode 0644 is too open for the address in heartbeat_url"},
		{ClusterFile, "heartbeat_url: hc.test/hunter2", ":1: heartbeat_url: this is no address to send a heartbeat to"},
		{ClusterFile, "heartbeat_url: curl https://hc.test/hunter2", ":1: heartbeat_url: this is no address"},
		{ClusterFile, "heartbeat_url: https://hc.test/hunter2 -m 10", ":1: heartbeat_url: the address has a space"},
		{ClusterFile, "heartbeat_url: ftp://hunter2/{{secret.a}}", ":1: heartbeat_url: this is no address"},
		{ClusterFile, "heartbeat_url: https://hunter2/{{node}}", ":1: heartbeat_url: this placeholder doesn't work"},
		{ClusterFile, "heartbeat_url: [https://hc.test/hunter2]", ":1: heartbeat_url: want one value"},
		{ClusterFile, "heartbeat_url: '{{secret.https://hunter2}}'", ":1: heartbeat_url: want {{secret.NAME}}"},
		{ClusterFile, "heartbeat_url: '{{secret.ping}}'", ":1: heartbeat_url: the secret ping is reserved"},
		{ClusterFile, "heartbeat_url: {{secret.a}}", ":1: YAML takes this {{ for a bracket"},
		{ClusterFile, "heartbeat_url:https://hc.test/hunter2", ":1: "},
		{ClusterFile, "heartbeat-url: https://hc.test/hunter2", "did you mean heartbeat_url?"},
		{hook, "url: '{{secret.cluster.yaml.heartbeat}}'", "is reserved"},
		{"secrets.d/cluster.yaml.heartbeat", "hunter2", "this name is reserved"},
		{"hosts.d/a/own", "secrets: [cluster.yaml.heartbeat]", "no check may use heartbeat_url"},
		{hook, "url: '{{secret.cluster.yaml}}'", "is reserved"},
		{hook, "url: '{{secret.login.yaml}}'", "is reserved"},
		{hook, "url: '{{secrets.a}}'", ":1: url: want {{secret.NAME}}"},
		{hook, "url: '{{secret.hunter2!}}'", ":1: url: want {{secret.NAME}}"},
		{hook, "url: {{secret.a}}", ":1: YAML takes this {{ for a bracket"},
		{hook, "url: '{{secret.a}}'\nsettings:\n  token: hunter2", ":3: mode 0644 is too open for the secret on this line"},
		{hook, "url: https://a:hunter2@b\nsettings:\n  token: '{{secret.a}}'", ":1: mode 0644 is too open for the secret on this line"},
		{hook, "url: https://b/{{host}}", ":1: mode 0644 is too open for a file"},
		{LoginFile, provider + "client_secret: '{{secret.ping}}'", ":3: client_secret: the secret ping is reserved"},
		{LoginFile, provider + "client_secret: '{{host}}'", ":3: client_secret: this placeholder doesn't work"},
		{"secrets.d/cluster.yaml", "hunter2", "this name is reserved"},
		{"hosts.d/a/own", "secrets: [cluster.yaml]", "no check may use the password"},
	} {
		s, problems := Read(oneFile(c.file, c.text, 0o644), Defaults{})
		got := fmt.Sprint(problems.Err())
		if !strings.HasPrefix(got, c.file) || !strings.Contains(got, c.want) || strings.Contains(got, "hunter2") || !s.Empty() {
			t.Errorf("%q:\n got %s\nwant %s", c.text, got, c.want)
		}
	}
}

// Files that everybody may read name their secrets. Each is a flaw until some source has the secret.
func TestSecretsByName(t *testing.T) {
	t.Parallel()
	files := fstest.MapFS{
		"alert.d/telegram/ops": {Data: []byte("settings:\n  token: '{{secret.bot}}'\n  chat: -100123\n"), Mode: 0o644},
		"alert.d/ntfy/ops":     {Data: []byte("url: https://ann:{{ secret.ntfy }}@ntfy.example.com/{{secret.topic}}\n"), Mode: 0o644},
		LoginFile:              {Data: []byte("issuer: https://id.example.com\nclient_id: a\nclient_secret: '{{secret.sso}}'\n"), Mode: 0o644},
		ClusterFile:            {Data: []byte("smtp_url: smtp://a@mail\nsmtp_password: '{{secret.smtp}}'\n"), Mode: 0o644},
	}
	s, problems := Read(files, Defaults{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	c := s.Catalog("fra")
	missing := func() (all []string) {
		for _, p := range Flaws(c, nil, 0) {
			if strings.Contains(p.Message, "is missing") {
				all = append(all, p.File+" "+strings.Fields(p.Message)[2])
			}
		}
		return all
	}
	want := []string{"alert.d/ntfy/ops ntfy", "alert.d/ntfy/ops topic", "alert.d/telegram/ops bot", "login.yaml sso", "cluster.yaml smtp"}
	if got := missing(); !slices.Equal(got, want) {
		t.Errorf("missing: %q", got)
	}
	for _, name := range []string{"ntfy", "topic", "bot", "sso", "smtp"} {
		c.Secrets[name] = events.Secret{Name: name}
	}
	if got := missing(); len(got) > 0 {
		t.Errorf("still missing: %q", got)
	}
}

func TestFillSecrets(t *testing.T) {
	t.Parallel()
	secret := func(name string) (events.SecretValue, error) {
		if name == "gone" {
			return events.SecretValue{}, errors.New("missing")
		}
		return events.NewSecretValue(map[string]string{"a": "p@ss/w +:#", "b": "{{secret.a}}"}[name]), nil
	}
	for text, want := range map[string]string{
		"Bearer {{secret.a}} {{.Title}}":            "Bearer p@ss/w +:# {{.Title}}",
		"{{secret.b}}":                              "{{secret.a}}",
		"mqtt://ann:{{secret.a}}@host/{{secret.a}}": "mqtt://ann:p%40ss%2Fw%20%2B:%23@host/p@ss/w +:#",
		"{{secret.gone}}":                           "",
		"{{secret.ping}}":                           "",
	} {
		if got, err := FillSecrets(text, secret); got != want || (err != nil) != (want == "") {
			t.Errorf("%s: got %q, %v", text, got, err)
		}
	}
}

// A bad file keeps its server together with its password, also after a restart; a file that is removed keeps nothing.
func TestBadClusterFileIsKept(t *testing.T) {
	t.Parallel()
	old := Stored(events.Contribution{
		Cluster: &events.Cluster{SMTPURL: "smtp://a@old", Password: events.ClusterSecret}, Secrets: []events.Secret{{Name: events.ClusterSecret, Sealed: "x"}},
	})
	bad, problems := Read(oneFile(ClusterFile, "smtp_url: smtp://a@new\nsmtp_password: other\nhttps: yes", 0o600), Defaults{})
	if s := Keep(old, bad, problems); !reflect.DeepEqual(s.Cluster, old.Cluster) || !reflect.DeepEqual(s.Secrets, old.Secrets) || len(s.Values) > 0 {
		t.Errorf("kept %+v with %+v", s.Cluster, s.Secrets)
	}
	if s := Keep(old, Snapshot{}, nil); !s.Empty() {
		t.Errorf("kept %+v", s)
	}
}

// No password is in a problem or in what is published in the clear, and every node can read the result.
func FuzzClusterFile(f *testing.F) {
	f.Add(withCheckFrom)
	for _, s := range []string{
		"smtp_url: smtp://a:%s@mail?tls=required\nurl: https://a.example.com/x", "smtp_url: smtps://a@mail\nsmtp_password: %s{{secret.a}}\nmail_from: a@b",
		"smtp_url: \"smtp://{{secret.u}}:%s@[::1]:25\"", "smtp_password: [%s",
		"heartbeat_url: https://hc.test/%s", "heartbeat_url: '{{secret.a}}/%s'",
		"https: auto\npublic_url: https://jobs.test:8081\npublic_listen: '[::]:8081'",
		"https: auto\nacme_url: https://ca.test\nacme_skip: [a.test]\nacme_email: a@b\nhttp_port: 81",
	} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		const password = "Hunter2-Hunter2"
		c, own, problems := parseCluster([]byte(strings.Replace(text, "%s", password, 1)), 0o600, time.Time{})
		if len(problems) > 0 {
			return
		}
		if err := (&events.Contribution{Node: "a", Cluster: &c}).Validate(); err != nil {
			t.Errorf("%+v: %v", c, err)
		}
		value, address := own[events.ClusterSecret], own[events.HeartbeatSecret]
		if (c.Heartbeat == events.HeartbeatSecret) != (address.Reveal() != "") {
			t.Errorf("%+v has the address %q", c, address.Reveal())
		}
		if strings.Contains(value.Reveal()+address.Reveal(), password) && strings.Contains(fmt.Sprint(c), password) {
			t.Errorf("the password is in %+v", c)
		}
		if (c.Password == events.ClusterSecret) != (value.Reveal() != "") {
			t.Errorf("%+v has the password %q", c, value.Reveal())
		}
	})
}
