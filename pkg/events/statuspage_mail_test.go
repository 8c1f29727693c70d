package events_test

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func samplePageMail() *events.Contribution {
	c := samplePages()
	c.Pages[0].Subscribe = ""
	c.Pages[0].Mail = &events.PageMail{
		SMTPURL: "smtp://status@mail.example.com:587", Password: "status-mail", From: "status@example.com", PerMinute: 30, Secrets: []string{"status-mail"},
	}
	return c
}

func (g gen) pageMail() *events.PageMail {
	return &events.PageMail{
		SMTPURL: "smtp://" + g.from(lower, 1, 9), From: "status@example.com", PerMinute: pick(g, []int{1, events.MaxMailsPerMinute}),
		OAuth:   pick(g, []*events.MailOAuth{nil, {TokenURL: "https://example.com", ClientID: "id", Secret: "a"}}),
		Secrets: pick(g, [][]string{nil, {}, {"a", "b"}}),
	}
}

func TestValidatePageMail(t *testing.T) {
	t.Parallel()
	for want, edit := range map[string]func(*events.StatusPage){
		"with a login":     func(p *events.StatusPage) { p.Login = true },
		"has a link":       func(p *events.StatusPage) { p.Subscribe = "https://example.com" },
		"mails_per_minute": func(p *events.StatusPage) { p.Mail.PerMinute = 0 },
		"1 to 6000":        func(p *events.StatusPage) { p.Mail.PerMinute = 6001 },
		"smtp_url":         func(p *events.StatusPage) { p.Mail.SMTPURL = "" },
		"mail_from":        func(p *events.StatusPage) { p.Mail.From = "a\nb" },
		"has both":         func(p *events.StatusPage) { p.Mail.OAuth = &events.MailOAuth{Secret: "a"} },
		"../a":             func(p *events.StatusPage) { p.Mail.Password = "../a" },
		"../b":             func(p *events.StatusPage) { p.Mail.Secrets = []string{"../b"} },
	} {
		c := samplePageMail()
		edit(&c.Pages[0])
		if _, err := events.Encode(c); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestCopiesOfAPageConflictInTheirMail(t *testing.T) {
	t.Parallel()
	for pace, want := range map[int]int{30: 0, 60: 1} {
		other := samplePageMail()
		other.Node = "fra"
		other.Pages[0].Mail.PerMinute = pace
		if got := events.Merge([]events.Contribution{*samplePageMail(), *other}).FileConflicts; len(got) != want {
			t.Errorf("%d mails a minute: %v", pace, got)
		}
	}
}
