package setup

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
)

// What setup writes for OAuth, it finds again on the next run, so that it changes nothing then.
func TestOAuthIsWrittenAndFound(t *testing.T) {
	t.Parallel()
	o := Options{
		SMTP: "smtp://monitor%40example.com@smtp.office365.com:587", Password: "s3cret",
		OAuth: plan.OAuth{TokenURL: "https://login.microsoftonline.com/a/oauth2/v2.0/token", ClientID: "0123"},
	}
	want, err := checkMail(o)
	if err != nil || want.OAuth.Scope != "https://outlook.office365.com/.default" {
		t.Fatalf("%+v, %v", want, err)
	}
	file := withMail("smtp_url: smtp://old@mail\nsmtp_password: old\n", want)
	for secret, same := range map[string]bool{"s3cret\n": true, "expired\n": false} {
		m, err := parseTarget("a.test")
		if err != nil {
			t.Fatal(err)
		}
		if err := m.readFiles(answer{"cluster": file, "password": "old", "client_secret": secret}, o); err != nil {
			t.Fatal(err)
		}
		if got := *m.Mail; got != (plan.Mail{URL: want.URL, OAuth: want.OAuth, Password: same}) {
			t.Errorf("with the secret %q: %+v in\n%s", secret, got, file)
		}
	}
}

// While a mistake keeps the new cluster.yaml from coming into force, smtp_password must still find the password in its file.
func TestClientSecretHasItsOwnFile(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]plan.Mail{
		"smtp":       {URL: "smtp://u@b", Login: true, Password: true},
		"smtp-oauth": {URL: "smtp://u@b", Login: true, Password: true, OAuth: plan.OAuth{TokenURL: "https://a", ClientID: "id"}},
	} {
		if file := withMail("", want); mailSecret(want) != name || !strings.Contains(file, `"{{secret.`+name+`}}"`) {
			t.Errorf("want the secret %s; it is written to %s, for\n%s", name, mailSecret(want), file)
		}
		if !strings.Contains(script("look"), " $etc/secrets.d/"+name+"\n") {
			t.Errorf("the next run doesn't read secrets.d/%s", name)
		}
	}
}

func TestOAuthReplacesOnlyItsLines(t *testing.T) {
	t.Parallel()
	const (
		server = "smtp_url: \"smtp://u@b\"\n"
		block  = "smtp_oauth: # old\n  token_url: https://old\n# renewed in May\n  client_secret: old\n"
		rest   = "acme_skip:\n  - a.test\n"
		others = "# renewed in May\n" + rest
	)
	next := plan.OAuth{TokenURL: "https://new", ClientID: "id"}
	for want, mail := range map[string]plan.Mail{
		server + oauthLines(next) + others:                       {URL: "smtp://u@b", Login: true, Password: true, OAuth: next},
		server + others + "smtp_password: \"{{secret.smtp}}\"\n": {URL: "smtp://u@b", Login: true, Password: true},
		"smtp_url: \"smtp://c\"\n" + others:                      {URL: "smtp://c"},
		server + block + rest + "mail_from: \"m@a\"\n":           {URL: "smtp://u@b", Login: true, From: "m@a"},
	} {
		if got := withMail(server+block+rest, mail); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
