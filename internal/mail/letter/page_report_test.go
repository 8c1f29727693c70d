package letter

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAReportLooksLikeItsOwnPage(t *testing.T) {
	t.Parallel()
	n := events.Notice{ID: "1", Recipient: "owner@acme.example", Bulletin: &events.Bulletin{
		Key: "k", Kind: events.BulletinIncident, Title: "[Acme] May", Text: "Web: 99 %", Time: time.Unix(1, 0), Report: &events.PageReport{
			Page: "acme", Title: "Acme", Heading: "May", URL: "https://status.example.com/", Button: "Status",
			Tables: []events.ReportTable{{Heading: "Services", Rows: []events.ReportRow{{Name: "<b>Web\u202e", Value: "99 %"}}}},
		},
	}}
	acme := events.StatusPage{Name: "acme", LogoPNG: []byte("acme"), Style: ":root { --on-brand: #000; --brand: #ffcc00 }"}
	o := Options{Page: "https://operators.example.net", StatusPages: []events.StatusPage{{Name: "able", LogoPNG: []byte("able")}, acme}}
	for who, l := range map[string]Letter{"recipient": Write(n, o), "subscriber": Subscriber{Page: &acme, Unsubscribe: "https://leave.example"}.Update(*n.Bulletin)} {
		for _, want := range []string{`src="cid:logo.png"`, `bgcolor="#ffcc00"`, `color: #000"`, "&lt;b&gt;Web", `href="https://status.example.com/"`} {
			if !strings.Contains(l.HTML, want) {
				t.Errorf("the %s's mail lacks %s:\n%s", who, want, l.HTML)
			}
		}
		if all := fmt.Sprint(l.Text, l.HTML); string(l.Logo.Data) != "acme" || strings.Contains(all, "operators.example") || strings.Contains(all, "\u202e") {
			t.Errorf("the %s gets the logo %q, and:\n%s", who, l.Logo.Data, all)
		}
		if canLeave := strings.Contains(l.HTML, "https://leave.example"); canLeave != (who == "subscriber") {
			t.Errorf("the %s can unsubscribe: %v", who, canLeave)
		}
	}
	o.Detail = Details[1] // The server has rejected the first mail.
	if l := Write(n, o); l.Logo.Name != "" || strings.Contains(l.HTML, "cid:") || !strings.Contains(l.HTML, "99 %") {
		t.Errorf("the second mail has the logo %q:\n%s", l.Logo.Name, l.HTML)
	}
}
