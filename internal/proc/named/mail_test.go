package named

import (
	"errors"
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestPageMailServer(t *testing.T) {
	t.Parallel()
	s := Secrets{Catalog: &events.Catalog{Secrets: map[string]events.Secret{}}, Ring: bustest.NewRing(t), Config: t.TempDir()}
	for name, value := range map[string]string{"user": "news@example.com", "word": "hush ", events.ClusterSecret: "of the pager"} {
		sealed, err := s.Ring.Seal([]byte(value), events.SecretContext(name))
		if err != nil {
			t.Fatal(err)
		}
		s.Catalog.Secrets[name] = events.Secret{Name: name, Sealed: sealed}
	}
	m, err := s.PageMailServer(&events.PageMail{SMTPURL: "smtp://{{secret.user}}@mx", Password: "word"})
	if m.URL != "smtp://news%40example.com@mx" || m.Secret.Reveal() != "hush " {
		t.Errorf("with a password: %+v, %v", m, err)
	}
	m, err = s.PageMailServer(&events.PageMail{OAuth: &events.MailOAuth{ClientID: "{{secret.user}}", Secret: "word"}})
	if !m.ByToken || m.ClientID != "news@example.com" || m.Secret.Reveal() != "hush" {
		t.Errorf("with OAuth: %+v, %v", m, err)
	}
	_, err = s.PageMailServer(&events.PageMail{Password: "gone"})
	if e, ok := errors.AsType[*Error](err); !ok || !e.Missing {
		t.Errorf("a missing secret: %v", err)
	}
	if _, err := s.PageMailServer(&events.PageMail{Password: events.ClusterSecret}); err == nil {
		t.Error("a page gets the password in cluster.yaml")
	}
}
