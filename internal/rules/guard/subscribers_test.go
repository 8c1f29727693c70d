package guard_test

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAPageStopsMailingItsSubscribers(t *testing.T) {
	t.Parallel()
	mailing := func() events.Catalog {
		return events.Catalog{
			Pages:   []events.StatusPage{{Name: "shop", Mail: &events.PageMail{Secrets: []string{"news"}}}},
			Cluster: &events.Cluster{PublicURL: "https://example.com"},
			Secrets: map[string]events.Secret{"news": {Name: "news"}},
		}
	}
	wantJudged(t, mailing(), mailing())
	for want, edit := range map[string]func(*events.Catalog){
		"subscribers: the status page shop would be gone":                               func(c *events.Catalog) { c.Pages[0].Name = "store" },
		"subscribers: the status page shop would lose subscribe: mail":                  func(c *events.Catalog) { c.Pages[0].Mail = nil },
		"subscribers: the status page shop would have no address":                       func(c *events.Catalog) { c.Cluster = nil },
		"secret: secrets.d/news would be gone, and the mail to the subscribers of shop": func(c *events.Catalog) { c.Secrets = nil },
	} {
		after := mailing()
		edit(&after)
		wantJudged(t, mailing(), after, want)
		wantJudged(t, after, after)
	}
}
