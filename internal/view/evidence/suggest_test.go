package evidence

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestSuggest(t *testing.T) {
	cat := events.Catalog{Checks: map[events.Check]events.Definition{}}
	for _, name := range []string{"www.example.com/http", "www.example.com/ssh", "www.example.org/http", "Mail.example.com/smtp"} {
		c, err := events.ParseCheck(name)
		if err != nil {
			t.Fatal(err)
		}
		cat.Checks[c] = events.Definition{Check: c}
	}
	for asked, want := range map[string]string{
		"www.example.com/htp":   "www.example.com/http www.example.com/ssh",
		"www/http":              "www.example.com/http www.example.org/http",
		"www.example.com/ping":  "www.example.com/http www.example.com/ssh",
		"mail.example.com/smtp": "Mail.example.com/smtp",
		"db.example.com/ping":   "",
	} {
		c, err := events.ParseCheck(asked)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(suggest(c, cat), " "); got != want {
			t.Errorf("%s: %q, want %q", asked, got, want)
		}
	}
}
