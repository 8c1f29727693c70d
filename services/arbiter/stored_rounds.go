package arbiter

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

const (
	// roundsWaiting is how many rounds can wait to be stored: enough if a whole network fails at once. Each takes some 3 KB.
	roundsWaiting = 2048
	// roundWriters is how many are stored at the same time. With distant members, each may take a tenth of a second.
	roundWriters = 4
	// roundPatience is how long the arbiter tries to store one. Without a majority the others wait meanwhile, up to
	// roundsWaiting. So of a long time without a majority, the first rounds are stored.
	roundPatience = 10 * time.Minute
	// peopleFirst is how long a round waits before it is stored. To compress and replicate it takes the processor and the disk, just when
	// the first notification needs them.
	peopleFirst = 50 * time.Millisecond
	// lastRounds is how long the arbiter continues to store rounds when it stops.
	lastRounds = 500 * time.Millisecond
	// dismissedAtOnce and dismissedEvery limit how many dismissed rounds each arbiter stores: first so many at once, then one in
	// each such time. A node that wrongly reports 2,000 checks DOWN for days would cause 90,000 a day (150 MB), and push
	// everything else out of the history.
	dismissedAtOnce = 4000
	dismissedEvery  = 2 * time.Minute
)

// endedRound is a round that waits to be stored.
type endedRound struct {
	*round.Ended
	due time.Time
}

// storeRound has the round of a decision stored. It never waits: if too many are waiting, it drops the round and counts that.
func (a *Arbiter) storeRound(d round.Decision) {
	if d.Kind != round.Dismissed || a.dismissals.AllowN(a.now, 1) {
		select {
		case a.rounds <- endedRound{d.Ended, time.Now().Add(peopleFirst)}:
			return
		default:
		}
	}
	a.metrics.unkept.Inc()
}

// writeRounds stores the rounds from storeRound until ctx ends, and for a moment longer those that still wait.
func (a *Arbiter) writeRounds(ctx context.Context) {
	writing, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(lastRounds, cancel) })()
	for {
		select {
		case e := <-a.rounds:
			a.writeRound(writing, e)
			continue
		default:
		}
		select {
		case e := <-a.rounds:
			a.writeRound(writing, e)
		case <-ctx.Done():
			return
		}
	}
}

func (a *Arbiter) writeRound(ctx context.Context, e endedRound) {
	sleep.For(ctx, time.Until(e.due))
	ctx, stop := context.WithTimeout(ctx, roundPatience)
	defer stop()
	r := e.Round()
	if err := a.bus.PutRound(ctx, r); err != nil {
		a.metrics.unkept.Inc()
		a.log.Debug().Err(err).Str("round", r.ID).Msg("can't store how a round ended")
	}
}
