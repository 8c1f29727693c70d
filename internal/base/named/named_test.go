package named

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus/bustest"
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
	if url, password, err := (Secrets{Catalog: &c, Ring: ring, Config: t.TempDir()}).MailServer(); url != "smtp://me@b" || password.Reveal() != "for b" {
		t.Errorf("%s gets %q: %v", url, password.Reveal(), err)
	}
	for server, want := range map[string]string{"a": "", "b": "own"} { // Without the key, a node has only its own copy.
		s := Secrets{Catalog: &c, Config: t.TempDir()}
		if err := os.WriteFile(filepath.Join(s.Config, "cluster.yaml"), []byte("smtp_url: smtp://me:own@"+server), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, password, err := s.MailServer(); password.Reveal() != want || (err != nil) != (want == "") {
			t.Errorf("with a copy for %s, the server gets %q: %v", server, password.Reveal(), err)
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
