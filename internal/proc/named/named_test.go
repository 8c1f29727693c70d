package named

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Each copy of cluster.yaml has a password for its own server. No server may get that of another copy.
func TestPasswordStaysWithItsServer(t *testing.T) {
	t.Parallel()
	ring, now := bustest.NewRing(t), time.Now()
	source := func(node string, fileAge, secretAge time.Duration) events.Contribution {
		sealed, err := ring.Seal([]byte("for "+node), events.SecretContext(events.ClusterSecret))
		if err != nil {
			t.Fatal(err)
		}
		return events.Contribution{
			Node: node, Time: now, Secrets: []events.Secret{{Name: events.ClusterSecret, Sealed: sealed, Edited: now.Add(-secretAge)}},
			Cluster: &events.Cluster{SMTPURL: "smtp://me@" + node, Password: events.ClusterSecret, Edited: now.Add(-fileAge)},
		}
	}
	c := events.Merge([]events.Contribution{source("a", time.Hour, 0), source("b", time.Minute, time.Minute)})
	if m, err := (Secrets{Catalog: &c, Ring: ring, Config: t.TempDir()}).MailServer(); m.URL != "smtp://me@b" || m.Secret.Reveal() != "for b" {
		t.Errorf("%s gets %q: %v", m.URL, m.Secret.Reveal(), err)
	}
	for server, want := range map[string]string{"a": "", "b": "own"} { // Without the key, a node has only its own copy.
		s := Secrets{Catalog: &c, Config: t.TempDir()}
		if err := os.WriteFile(filepath.Join(s.Config, "cluster.yaml"), []byte("smtp_url: smtp://me:own@"+server), 0o600); err != nil {
			t.Fatal(err)
		}
		if m, err := s.MailServer(); m.Secret.Reveal() != want || (err != nil) != (want == "") {
			t.Errorf("with a copy for %s, the server gets %q: %v", server, m.Secret.Reveal(), err)
		}
	}
}

// Without a cluster key, a node's own client secret goes only to the address that stands beside it, and never to a mail server.
func TestClientSecretStaysWithItsTokenURL(t *testing.T) {
	t.Parallel()
	oauth := &events.MailOAuth{TokenURL: "https://a.test", ClientID: "id", Secret: events.ClusterSecret}
	const own = "smtp_url: smtp://me@mail\nsmtp_oauth: {client_id: id, client_secret: own, token_url: "
	for _, c := range []struct {
		inForce    events.Cluster
		file, want string
	}{
		{events.Cluster{OAuth: oauth}, own + "https://a.test}", "own"},
		{events.Cluster{OAuth: oauth}, own + "https://b.test}", ""},
		{events.Cluster{OAuth: oauth}, "smtp_url: smtp://me:own@mail", ""},
		{events.Cluster{Password: events.ClusterSecret}, own + "https://a.test}", ""},
	} {
		c.inForce.SMTPURL = "smtp://me@mail"
		s := Secrets{Catalog: &events.Catalog{Cluster: &c.inForce}, Config: t.TempDir()}
		if err := os.WriteFile(filepath.Join(s.Config, "cluster.yaml"), []byte(c.file), 0o600); err != nil {
			t.Fatal(err)
		}
		if m, err := s.MailServer(); m.Secret.Reveal() != c.want || (err != nil) != (c.want == "") {
			t.Errorf("with %q the secret is %q: %v", c.file, m.Secret.Reveal(), err)
		}
	}
}

// Without a cluster key a secret stays on its node: there it works, and elsewhere it isn't called missing.
func TestSecretsWithoutKey(t *testing.T) {
	t.Parallel()
	c := events.Merge([]events.Contribution{{Node: "a", Secrets: []events.Secret{{Name: "bot"}}}})
	s := Secrets{Catalog: &c, Config: t.TempDir()}
	for name, missing := range map[string]bool{"bot": false, "other": true} {
		_, err := s.Channel(events.ChannelSettings{URL: "{{secret." + name + "}}"})
		if e, ok := errors.AsType[*Error](err); !ok || e.Missing != missing {
			t.Errorf("%s: %#v", name, err)
		}
	}
	dir := filepath.Join(s.Config, "secrets.d")
	if err := errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(filepath.Join(dir, "bot"), []byte("t0ken\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
	written := events.ChannelSettings{Values: map[string]string{"token": "{{secret.bot}}"}}
	if got, err := s.Channel(written); got.Values["token"] != "t0ken" || written.Values["token"] == "t0ken" {
		t.Errorf("got %q: %v", got.Values, err)
	}
}
