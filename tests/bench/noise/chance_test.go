//go:build bench

package noise

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

const (
	noisyInterval = 4 * time.Second
	noisyTimeout  = 2 * time.Second
)

// noisySet is healthy websites whose requests fail by chance.
type noisySet struct {
	variant
	chance            float64
	checks            []events.Check
	inWindow          atomic.Bool
	requests, outages atomic.Int64
}

func (c *cluster) addNoisySet(v variant, websites int, chance float64) *noisySet {
	s := &noisySet{variant: v, chance: chance}
	for range websites {
		check := c.addCheck(fmt.Sprintf("interval: %v\ntimeout: %v\n%s", noisyInterval, noisyTimeout, v.settings()))
		c.hosts.Serve(check.Host+":80", s.answer)
		s.checks = append(s.checks, check)
	}
	return s
}

func (s *noisySet) answer(w http.ResponseWriter, r *http.Request) {
	if !s.inWindow.Load() {
		return
	}
	s.requests.Add(1)
	if rand.Float64() >= s.chance {
		return
	}
	if s.hangs {
		<-r.Context().Done()
	}
	w.WriteHeader(http.StatusBadGateway)
}

// begin lets requests fail for the time of the window, and counts the committed outages from now on.
func (s *noisySet) begin(c *cluster) {
	for _, check := range s.checks {
		rig.Hear(c.t, c.bus, events.OutageSubject(events.Opened, check), func(events.Outage) { s.outages.Add(1) })
	}
	s.inWindow.Store(true)
	time.AfterFunc(*window, func() { s.inWindow.Store(false) })
}

// row returns the set's row of the table. Checks that don't run have no false outages, so too few requests end the test.
func (s *noisySet) row(c *cluster) string {
	const intervalsADay = 100 * 24 * 60 // of 100 checks that run each minute
	intervals := float64(len(s.checks)) * window.Seconds() / noisyInterval.Seconds()
	requests := float64(s.requests.Load()) / intervals
	reaching := len(c.nodes)
	if c.blocked {
		reaching--
	}
	if requests < 0.8*float64(reaching) {
		c.t.Fatalf("%d nodes made only %.2f requests in an interval: they drop runs, as on a busy machine", reaching, requests)
	}
	outages := float64(s.outages.Load())
	return fmt.Sprintf("%s\t%.0f\t%.0f\t%.0f\t%.2f", s.columns("502"), outages, intervals, outages/intervals*intervalsADay, requests)
}
