package confdir

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const withOAuth = `smtp_url: smtp://monitor%40example.com@smtp.office365.com:587
smtp_oauth:
  token_url: https://login.microsoftonline.com/TENANT/oauth2/v2.0/token
  client_id: 6f1d0c5e
  client_secret: "{{secret.m365}}"
  scope: https://outlook.office365.com/.default
`

func TestOAuth(t *testing.T) {
	t.Parallel()
	want := events.Cluster{
		SMTPURL: "smtp://monitor%40example.com@smtp.office365.com:587", Secrets: []string{"m365"},
		OAuth: &events.MailOAuth{
			TokenURL: "https://login.microsoftonline.com/TENANT/oauth2/v2.0/token", ClientID: "6f1d0c5e", Secret: "m365",
			Scope: "https://outlook.office365.com/.default",
		},
	}
	if s, problems := ReadCluster(oneFile(ClusterFile, withOAuth, 0o644)); !reflect.DeepEqual(s.Cluster, &want) {
		t.Errorf("%+v, %v", s.Cluster, problems)
	}

	inFile := strings.NewReplacer(`"{{secret.m365}}"`, "hunter2", "6f1d0c5e", `"{{secret.id}}"`).Replace(withOAuth)
	s, problems := ReadCluster(oneFile(ClusterFile, inFile, 0o640))
	want.Secrets = []string{"id"}
	want.OAuth.ClientID = "{{secret.id}}"
	want.OAuth.Secret = events.ClusterSecret
	if !reflect.DeepEqual(s.Cluster, &want) || s.Values[events.ClusterSecret].Reveal() != "hunter2" {
		t.Errorf("with the secret in the file: %+v, %v", s.Cluster, problems)
	}
}

func TestOAuthMistakes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ old, next, want string }{
		{`"{{secret.m365}}"`, "hunter2", "5: mode 0644 is too open for a client secret"},
		{`"{{secret.m365}}"`, `"{{secret.hunter2!}}"`, "5: client_secret: want {{secret.NAME}}"},
		{`"{{secret.m365}}"`, "{{secret.m365}}", "5: YAML takes this {{ for a bracket"},
		{"client_secret:", "# client_secret:", "2: smtp_oauth: client_secret is missing"},
		{"client_id:", "# client_id:", "2: smtp_oauth: client_id is missing"},
		{"token_url:", "# token_url:", "2: smtp_oauth: token_url is missing"},
		{"client_id:", "clientid:", `4: unknown key "clientid"`},
		{"6f1d0c5e", "6f1d–0c5e", "4: client_id: has a character that is not ASCII"},
		{"6f1d0c5e", `"{{env.ID}}"`, "4: client_id: this placeholder doesn't work here"},
		{"https://login", "http://login", "3: token_url: http would send the client secret in the clear"},
		{"https://login", "https://id:hunter2@login", "3: token_url: has a login"},
		{"https://login", "login", "3: token_url: want an address"},
		{"TENANT", "<tenant>", "3: token_url: want an address"},
		{"smtp_url", "# smtp_url", "2: smtp_oauth: there is no smtp_url"},
		{"monitor%40example.com@", "", "1: smtp_url: names no mailbox"},
		{"example.com@", "example.com:hunter2@", "1: smtp_url: has a password"},
		{":587", ":587?tls=off", "1: smtp_url: tls=off would send the token in the clear"},
		{"smtp_oauth:", "smtp_password: hunter2\nsmtp_oauth:", "2: smtp_password: smtp_oauth logs in without a password"},
		{withOAuth[strings.Index(withOAuth, "\n  token_url"):], " hunter2", "2: smtp_oauth: want token_url, client_id"},
	} {
		s, problems := ReadCluster(oneFile(ClusterFile, strings.Replace(withOAuth, c.old, c.next, 1), 0o644))
		if len(problems) != 1 || s.Cluster != nil {
			t.Errorf("%q: %v", c.next, problems)
			continue
		}
		p := problems[0]
		if got := fmt.Sprintf("%d: %s; %s", p.Line, p.Message, p.Remedy); !strings.HasPrefix(got, c.want) || strings.Contains(got, "hunter2") {
			t.Errorf("%q: %s, want %s", c.next, got, c.want)
		}
	}
}
