package change_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestChangesOfAPagesMail(t *testing.T) {
	t.Parallel()
	with := func(m *events.PageMail, secrets ...events.Secret) events.Catalog {
		return events.Merge([]events.Contribution{{Node: "fra", Pages: []events.StatusPage{{Name: "shop", Mail: m}}, Secrets: secrets}})
	}
	slow := &events.PageMail{SMTPURL: "smtp://hush@example.com", PerMinute: 30, Secrets: []string{"news"}}
	fast := &events.PageMail{PerMinute: 60, OAuth: &events.MailOAuth{TokenURL: "https://login.example.com"}}
	for want, c := range map[string][2]events.Catalog{
		"anybody can subscribe by mail":                  {with(nil), with(slow)},
		"anybody can subscribe":                          {{}, with(slow)},
		"its subscribers get no more mail":               {with(slow), with(nil)},
		"its subscribers get no more":                    {with(slow), {}},
		"mails_per_minute from 30 to 60":                 {with(slow), with(fast)},
		"https://login.example.com":                      {with(slow), with(fast)},
		"the mail to the subscribers of shop can't work": {with(slow, events.Secret{Name: "news"}), with(slow)},
	} {
		got := fmt.Sprint(change.Between(c[0], c[1], time.Time{}))
		if !strings.Contains(got, want) || strings.Contains(got, "hush") {
			t.Errorf("got %s, want %q without the user", got, want)
		}
	}
}
