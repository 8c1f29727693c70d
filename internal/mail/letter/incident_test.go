package letter

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Customers get people's words as text, and nothing that leads to the operators.
func TestCustomersGetOnlyTheUpdate(t *testing.T) {
	t.Parallel()
	n := events.Notice{ID: "1", Recipient: "news@example.com", Bulletin: &events.Bulletin{
		Key: "k", Kind: events.BulletinIncident, Title: "[Shop] Identified: <b>Cards</b>", Text: "We use <script>.\n\nAffected: Cards", Time: time.Unix(1, 0),
	}}
	for _, detail := range []Detail{Full, Bare} {
		o := Options{Page: "https://operators.example.net", Detail: detail}
		l, channel := Write(n, o), Notify([]Item{{Notice: n}}, o, nil)
		if all := fmt.Sprint(l.Text, l.HTML, channel.Text, channel.Links); strings.Contains(all, "operators.example") || strings.Contains(all, "dmonitor") {
			t.Errorf("customers get:\n%s", all)
		}
		if l.Subject != n.Bulletin.Title || strings.Contains(l.HTML, "<script>") || strings.Contains(l.HTML, "<b>") {
			t.Errorf("subject %q, HTML:\n%s", l.Subject, l.HTML)
		}
		if detail == Full && (l.Text != n.Bulletin.Text+"\n" || !strings.Contains(l.HTML, "&lt;script&gt;")) {
			t.Errorf("text %q, HTML:\n%s", l.Text, l.HTML)
		}
	}
}

// A mail to customers has no words of its own, which would be English, and its https addresses are links.
func TestCustomersGetTheirLanguageAndLinks(t *testing.T) {
	t.Parallel()
	n := events.Notice{ID: "1", Recipient: "news@example.com", Bulletin: &events.Bulletin{
		Key: "k", Kind: events.BulletinIncident, Title: "[Laden] Behoben: Karten", Text: "Mehr (https://example.com/a?b&c).", Time: time.Unix(1, 0),
	}}
	const link = `(<a href="https://example.com/a?b&amp;c" rel="nofollow noopener noreferrer">https://example.com/a?b&amp;c</a>).`
	if l := Write(n, Options{}); !strings.Contains(l.HTML, link) || strings.Contains(l.HTML, "lang=") {
		t.Errorf("HTML:\n%s", l.HTML)
	}
	if l := Write(n, Options{Detail: Bare}); l.Text != n.Bulletin.Title+"\n" {
		t.Errorf("the bare mail: %q", l.Text)
	}
}
