package confdir

import (
	"reflect"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	mailPage     = "components: {Phone: []}\nsubscribe: mail\nmail_from: Shop <news@example.com>\n"
	relayPage    = mailPage + "smtp_url: smtp://mx\n"
	userPage     = mailPage + "smtp_url: smtp://news@mx\n"
	passwordPage = userPage + "smtp_password: \"{{secret.news}}\"\n"
	oauthPage    = userPage + "smtp_oauth:\n  token_url: https://example.com/t\n  client_id: \"{{secret.id}}\"\n  client_secret: \"{{secret.news}}\"\n"
)

func TestPageMail(t *testing.T) {
	t.Parallel()
	byPassword := events.PageMail{SMTPURL: "smtp://news@mx", Password: "news", PerMinute: 30, Secrets: []string{"news"}}
	for text, want := range map[string]events.PageMail{
		relayPage + "mails_per_minute: 1":                     {SMTPURL: "smtp://mx", PerMinute: 1},
		relayPage + "mails_per_minute: 6000":                  {SMTPURL: "smtp://mx", PerMinute: 6000},
		passwordPage:                                          byPassword,
		mailPage + "smtp_url: smtp://news:{{secret.news}}@mx": byPassword,
		oauthPage: {
			SMTPURL: "smtp://news@mx", PerMinute: 30, Secrets: []string{"id", "news"},
			OAuth: &events.MailOAuth{TokenURL: "https://example.com/t", ClientID: "{{secret.id}}", Secret: "news"},
		},
	} {
		want.From = "Shop <news@example.com>"
		s, problems := readShop("page", text)
		if len(problems) > 0 {
			t.Fatal(problems.Err())
		}
		if got := s.Pages[0].Mail; !reflect.DeepEqual(got, &want) {
			t.Errorf("%s\ngot %+v", text, got)
		}
		if missing := Flaws(s.Catalog("fra"), nil, 0); len(missing) != len(want.Secrets) {
			t.Errorf("%s\nwant a flaw for each missing secret: %v", text, missing)
		}
	}
}

// Each mistake is one problem, which has a remedy and never quotes the password.
func TestMistakesInPageMail(t *testing.T) {
	t.Parallel()
	for _, c := range [][2]string{
		{mailPage, "2: subscribe: mail needs smtp_url"},
		{strings.Replace(relayPage, "mail_from", "#", 1), "2: subscribe: mail needs mail_from"},
		{strings.Replace(relayPage, ">", "", 1), "3: mail_from: want one mail address"},
		{strings.Replace(relayPage, "Shop", "A {{secret.a}}", 1), "3: mail_from: placeholders"},
		{strings.Replace(relayPage, ": mail", ": email", 1), `2: subscribe: "email": want`},
		{strings.Replace(relayPage, ": mail", ": https://example.com", 1), "3: mail_from: is only for mail to subscribers"},
		{shopPage + "mails_per_minute: 5", "6: mails_per_minute: is only for"},
		{relayPage + "login: true", "2: subscribe: a page with login: true has no subscribers"},
		{relayPage + "mails_per_minute: 0", "5: mails_per_minute"},
		{relayPage + "mails_per_minute: 6001", "5: mails_per_minute"},
		{relayPage + "mails_per_minute: 1.000", "5: mails_per_minute"},
		{userPage, `4: smtp_url: names a user, but there is no password; add smtp_password: "{{secret.status-mail}}"`},
		{userPage + "smtp_password: Hush1", "5: the file of a page can't have a password"},
		{userPage + "smtp_password: Hush1{{secret.a}}", "5: the file of a page can't"},
		{userPage + "smtp_password Hush1: x", "5: unknown key (not shown)"},
		{userPage + "smtp_password: {{secret.a}}", "5: YAML takes this {{"},
		{userPage + `smtp_password: "{{secret.cluster.yaml}}"`, "5: smtp_password: the secret cluster.yaml is reserved"},
		{mailPage + "smtp_url: smtp://news:Hush1@mx", "4: the file of a page can't"},
		{mailPage + "smtp_url: https://news:Hush1@mx", "4: smtp_url: not the address of a mail server"},
		{strings.Replace(oauthPage, "{{secret.news}}", "Hush1", 1), "8: the file of a page can't"},
		{oauthPage + "smtp_password: Hush1", "9: smtp_password: smtp_oauth logs in without"},
	} {
		s, problems := readShop("page", c[0])
		if len(problems) != 1 || len(s.Pages) > 0 {
			t.Fatalf("%s\nwant one problem and no page: %v", c[0], problems)
		}
		if got := problems[0].String(); !strings.Contains(got, "page:"+c[1]) || strings.Contains(got, "Hush1") || problems[0].Remedy == "" {
			t.Errorf("got %s, want %s", got, c[1])
		}
	}
}
