//go:build years

package years

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// A customer's site has an outage on the last evening of a month. Next morning she gets one report, although three nodes write it, and all of
// them restart.
func TestMonthlyMail(t *testing.T) {
	m := newTeam(t)
	now := time.Now().UTC()
	first := time.Date(now.Year(), now.Month()+2, 1, 0, 0, 0, 0, time.UTC)
	m.offUntil(time.Until(first.Add(-2 * time.Hour)))
	rig.Write(t, filepath.Join(m.Nodes[0].Etc(), "status.d/acme/page"),
		"title: Acme\ncomponents: {Websites: "+www+"}\nrecipients: [owner@example.com]\nreport: monthly\nafter: 1s\n")
	rig.Until(t, "the page is there", func() bool {
		_, body := rig.Get("http://"+m.Nodes[2].Addr+":8081/status/acme/", "")
		return strings.Contains(body, "Websites")
	})
	incident := func(mailsBefore int) {
		m.Down(www)
		m.awaitMails(mailsBefore+1, "", "", "owner")
		m.Up(www)
		m.awaitMails(mailsBefore+2, "", "", "owner")
	}
	incident(0)

	m.jumpTo(time.Until(first.Add(8*time.Hour + time.Minute)))
	m.awaitMails(3, "", "", "owner")
	report := m.Mails("owner@example.com")[2]
	month := first.AddDate(0, -1, 0).Format("January 2006")
	if !strings.Contains(report.Subject, month) || !strings.Contains(report.Text, "- Websites: ") || !strings.Contains(report.Text, "resolved") {
		t.Errorf("the report about %s has the subject %q, and says:\n%s", month, report.Subject, report.Text)
	}

	m.offUntil(m.ahead + time.Hour)
	incident(3) // A second report would have come before its mails.
	m.awaitMails(1, "", month, "owner")
}
