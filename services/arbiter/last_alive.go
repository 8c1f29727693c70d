package arbiter

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

const (
	// aliveFile has the time at which an arbiter last ran, in Options.Data. The bus judges the clock by it at the next start.
	aliveFile = "alive"
	// aliveEvery is how often it is written. At the start it is a gap if it is older than aliveGap: an ordinary restart takes
	// less.
	aliveEvery = 10 * time.Second
	aliveGap   = 30 * time.Second
	// aliveLayout is RFC 3339 with a fixed length, so that each time overwrites the last one completely.
	aliveLayout = "2006-01-02T15:04:05.000000000Z\n"
)

// slept returns the time in which no arbiter ran here; the zero value if that is no gap, or unknown. Its times are by the
// machine's clock, like now. ahead is by how much that clock is wrong.
func slept(data string, now time.Time, ahead time.Duration) (round.Slept, error) {
	if data == "" {
		return round.Slept{}, nil
	}
	text, err := os.ReadFile(filepath.Join(data, aliveFile))
	if errors.Is(err, os.ErrNotExist) {
		return round.Slept{}, nil
	}
	if err != nil {
		return round.Slept{}, fmt.Errorf("read when dmonitor last ran here: %w", err)
	}
	last, err := time.Parse(time.RFC3339Nano, strings.TrimSpace(string(text)))
	if err != nil {
		return round.Slept{}, fmt.Errorf("read when dmonitor last ran here: %s: %w", filepath.Join(data, aliveFile), err)
	}
	last = last.Add(ahead)
	if now.Sub(last) < aliveGap {
		return round.Slept{}, nil
	}
	return round.Slept{From: last, To: now}, nil
}

// markAlive stores that an arbiter runs now.
func markAlive(data string, now time.Time) error {
	if err := folder.Replace(filepath.Join(data, aliveFile), []byte(now.UTC().Format(aliveLayout))); err != nil {
		return fmt.Errorf("store that dmonitor is running: %w", err)
	}
	return nil
}

// markAliveAgain overwrites what markAlive has written, which costs the disk much less. A disk writes so few bytes all or not at all.
func markAliveAgain(data string, now time.Time) error {
	f, err := os.OpenFile(filepath.Join(data, aliveFile), os.O_WRONLY|syscall.O_DSYNC, 0)
	if err != nil {
		return markAlive(data, now)
	}
	_, err = f.WriteString(now.UTC().Format(aliveLayout))
	if errors.Join(err, f.Close()) != nil {
		return markAlive(data, now)
	}
	return nil
}

// wakeUp determines for how long dmonitor did not run here. The gap ends with the start of the process: the prober already runs checks
// while the arbiter waits for the log, and those results must not hide the gap.
func (a *Arbiter) wakeUp(ctx context.Context) round.Slept {
	gap, err := slept(a.data, a.created, a.clock.Ahead())
	if err != nil {
		a.log.Warn().Err(err).Msg("recoveries while dmonitor was down won't be reported as late")
	}
	if !gap.To.IsZero() {
		a.log.Info().Msgf("dmonitor did not run here for %v, since %s", gap.To.Sub(gap.From).Round(time.Second), gap.From.Format(time.RFC3339))
		a.apply(ctx, gap, a.began)
	}
	return gap
}

// aliveAt returns the time for aliveFile. An estimate that only goes on from that file isn't written back if the machine's clock may be
// right: each restart would renew the doubt.
func (a *Arbiter) aliveAt() time.Time {
	if now := time.Now(); !a.clock.Confirmed() && now.After(moment.Earliest) {
		return now
	}
	return a.clock.Now()
}

// stayAlive writes aliveFile until ctx ends, and once more then. It logs the first failure of several.
func (a *Arbiter) stayAlive(ctx context.Context) {
	reported := false
	for n := 0; a.data != ""; n++ {
		mark := markAliveAgain
		if n == 0 || reported {
			mark = markAlive
		}
		err := mark(a.data, a.aliveAt())
		switch {
		case errors.Is(err, os.ErrNotExist): // A process without a member of the bus may have no such folder.
			a.log.Debug().Err(err).Msg("no data folder: recoveries while dmonitor is down won't be reported as late")
			return
		case err != nil && !reported:
			a.log.Warn().Err(err).Msg("recoveries while dmonitor is down won't be reported as late")
		}
		reported = err != nil
		if !sleep.For(ctx, ticker.Until(aliveEvery)) {
			_ = markAlive(a.data, a.aliveAt()) // Without it, the gap only seems to begin a few seconds earlier.
			return
		}
	}
}

// lastRuns returns when each check last ran on any node before a moment. Only the latest result of each node and check is
// known. So a node that has run any check is assumed to have run all of its checks.
func lastRuns(results []bus.Arrived, to time.Time) map[events.Check]time.Time {
	alive := map[string]time.Time{}
	for _, r := range results {
		if r.Time.Before(to) && r.Time.After(alive[r.Node]) {
			alive[r.Node] = r.Time
		}
	}
	ran := map[events.Check]time.Time{}
	for _, r := range results {
		if t := alive[r.Node]; t.After(ran[r.Check]) {
			ran[r.Check] = t
		}
	}
	return ran
}
