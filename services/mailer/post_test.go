package mailer

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

// patience is how long tests wait for something that should come at once: the machine may be busy.
const patience = testkit.Patience

// aWhile is how long a test sleeps before it says that a message hasn't come. It outlasts a takeover, a claim and the longest pause of a storm.
const aWhile = 2 * time.Minute

// transportTo makes a client from a DMONITOR_SMTP_URL, whose connections go to addr, whatever the URL's host is.
func transportTo(t testing.TB, url, addr string, change ...func(*smtp.Options)) *smtp.Client {
	t.Helper()
	o := smtp.Options{
		URL: url, Hostname: "mailer-1.example.com",
		Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return memnet.Dial(ctx, network, addr)
		},
	}
	if !testrun.InFakeTime() {
		o.Limits = smtp.Limits{Connect: patience, Step: patience, End: patience, Idle: patience}
	}
	for _, f := range change {
		f(&o)
	}
	c, err := smtp.New(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}
