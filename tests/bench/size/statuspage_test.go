package size

import (
	"fmt"
	"os"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// BenchmarkStatusPage measures how many requests for a status page one node answers in a second, and how long a notification takes meanwhile.
func BenchmarkStatusPage(b *testing.B) {
	const wantRate, visitors, wantLate = 5000, 64, 100 * time.Millisecond
	for b.Loop() {
		s := rig.SetShop(b, "../../..", 1, nil, "DMONITOR_AGREE=1")
		s.Start()
		n := s.Nodes[0]
		notified := func(host string) time.Duration { // from the command that runs the check to the mail server's 250
			before := len(s.Mails("ops@example.com"))
			s.Down(host)
			began := time.Now()
			n.Run("try", host+"/https")
			rig.Until(b, "a mail", func() bool { return len(s.Mails("ops@example.com")) > before })
			return s.Mails("ops@example.com")[before].Taken.Sub(began)
		}
		alone := notified("www.example.com")
		crowd, began := rig.StartCrowd(s.PageURL(n), visitors, 0), time.Now()
		time.Sleep(min(*window, 10*time.Second))
		crowded := notified("api.example.com")
		crowd.Stop()
		rate := float64(crowd.Served.Load()) / time.Since(began).Seconds()
		if n.Stop(); crowd.Failed.Load() > 0 {
			b.Errorf("%d requests failed", crowd.Failed.Load())
		}

		w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
		fmt.Fprint(w, "\nfigure\tmeasured\ttarget\t\n")
		fmt.Fprintf(w, "requests a second for a status page on one node\t%.0f\t%d\t%s\n", rate, wantRate, rig.Reached(rate >= wantRate))
		fmt.Fprintf(w, "from `dmonitor try` to the mail meanwhile\t%v\t%v without visitors, and %v\t%s\n",
			crowded.Round(time.Millisecond), alone.Round(time.Millisecond), wantLate, rig.Reached(crowded <= alone+wantLate))
		w.Flush()
	}
}
