//go:build day

package day

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer"
	"github.com/dmonitor/dmonitor/services/statuspage"
	"github.com/dmonitor/dmonitor/services/statuspage/subscription"
)

// servePages runs the status pages on all nodes, and the mailers that the cluster lacks, until stop is called.
func (c *cluster) servePages() (stop func()) {
	ctx, cancel := context.WithCancel(c.t.Context())
	var running sync.WaitGroup
	for i, name := range nodes {
		node := subscription.Node{Name: name, Hostname: name + ".example", Ring: c.key, Dial: memnet.Dial}
		pages := statuspage.New(statuspage.Options{Bus: c.bus, Now: time.Now, Problems: &problemtest.List{}, Node: node})
		running.Go(func() { _ = pages.Run(ctx) }) // If one fails, the expected messages don't come.
		if i > 0 {
			m, err := mailer.New(mailer.Options{Bus: c.bus, Node: name, Key: c.key, SMTPURL: "smtp://" + c.inbox.Addr, Dial: memnet.Dial})
			must(c.t, err)
			running.Go(func() { _ = m.Run(ctx) })
		}
	}
	return func() {
		cancel()
		running.Wait()
	}
}

// The customer's page is made on the last evening of a month, when her site has an outage. Next morning, she and a subscriber get one
// report each, although three nodes write it and all of them restart.
func TestACustomerGetsOneMonthlyMail(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		now := time.Now().UTC()
		lastDay := time.Date(now.Year(), now.Month()+2, 0, 0, 0, 0, 0, time.UTC)
		time.Sleep(time.Until(lastDay.Add(22 * time.Hour)))
		c := startOn(t, lastDay, map[string]string{"groups.d/acme/hosts": "www.acme.example\n", "groups.d/acme/ping": ""})
		c.write("status.d/acme/logo.png", "\x89PNG\r\n\x1a\n")
		c.edit("status.d/acme/page", "title: Acme\nlanguage: de\nurl: https://status.acme.example\ncomponents: {Websites: '@acme'}\n"+
			"recipients: [owner@acme.example]\nreport: monthly\nsubscribe: mail\nmail_from: status@example.com\nsmtp_url: smtp://"+c.inbox.Addr+"?tls=off\n")
		_, err := store.NewSubscribers(c.bus, c.key).Add(t.Context(), "acme", []subscriber.Address{"fan@example.net"}, time.Now())
		must(t, err)
		stop := c.servePages()
		c.at("23:00")
		c.reports("www.acme.example", events.Fail, 12*time.Minute)
		c.at("23:20")
		stop() // That only shortens the test.
		c.at("31:50")
		stop = c.servePages()
		c.at("32:10")
		stop()
		defer c.servePages()()
		c.at("32:20")

		for _, to := range []string{"owner@acme.example", "fan@example.net"} {
			var got []smtptest.Parsed
			for _, m := range c.inbox.All() {
				if slices.Contains(m.To, to) {
					got = append(got, smtptest.Parse(t, m.Data))
				}
			}
			if len(got) != 3 {
				t.Fatalf("%s should hear of the incident, of its end and of the month; all mails: %q", to, c.messages())
			}
			report := got[2]
			for _, want := range []string{"Verfügbarkeit im ", "- Websites: ", "gemessen an 1 von ", "behoben, Dauer: 12 Min."} {
				if !strings.Contains(report.Text, want) {
					t.Errorf("the report to %s lacks %q:\n%s", to, want, report.Text)
				}
			}
			if strings.Contains(report.Text, "100") || strings.Contains(report.Text+report.HTML, "www.acme") || !slices.Equal(report.Pictures, []string{"<logo.png>"}) {
				t.Errorf("the report to %s has the pictures %q, and says:\n%s", to, report.Pictures, report.Text)
			}
		}
	})
}
