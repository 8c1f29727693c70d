package bus

import (
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// resultsEvery is how often a member checks the stream of results, and leaderless how long the stream may have no leader: longer
// than an election, which takes up to 9 s. Each member waits for a different time, so that they don't all act at once.
const (
	resultsEvery   = 5 * time.Second
	leaderless     = 15 * time.Second
	leaderlessMore = 10 * time.Second
)

// resultsCalmEvery replaces resultsEvery when, for that long, the stream has had a leader and no member has come or gone.
const resultsCalmEvery = 30 * time.Second

// resultLooks decides when to ask for the leader of the stream of results.
type resultLooks struct {
	links map[string]uint64 // see embed.Server.Links
	upset time.Time         // when they last changed, or no leader answered
	last  time.Time         // when it was last asked
}

func (l *resultLooks) due(links map[string]uint64, now time.Time) bool {
	if !maps.Equal(links, l.links) {
		l.links, l.upset = links, now
	}
	return now.Sub(l.upset) < resultsCalmEvery || now.Sub(l.last) >= resultsCalmEvery
}

// isCache reports whether a stream may be deleted at any time. Nothing waits until such a stream is ready.
func isCache(s jetstream.StreamConfig) bool { return s.Storage == jetstream.MemoryStorage }

// maintainResults recreates the stream of results, empty, if it had no leader for too long. The stream is in memory, so a member
// that restarts has no copy, and without a copy it has no full vote. If one member is away and another one restarts, the third is
// never elected although its copy is complete: Raft must not lose what was acknowledged, and doesn't know that here it wouldn't
// matter.
func (m *member) maintainResults() {
	var cache jetstream.StreamConfig
	for _, s := range streams(len(m.srv.Nodes())) {
		if isCache(s) {
			cache = s
		}
	}
	tick := ticker.New(resultsEvery)
	defer tick.Stop()
	patience := leaderless + rand.N(leaderlessMore)
	var lost time.Time // since when there is no leader; zero: there is one, or that is unknown
	looks := resultLooks{upset: time.Now()}
	for {
		select {
		case <-m.closing.Done():
			return
		case now := <-tick.C:
			if !looks.due(m.srv.Links(), now) {
				continue
			}
			has, err := m.hasLeader(cache)
			looks.last = now
			if !has {
				looks.upset = now
			}
			switch {
			case err != nil || has:
				lost = time.Time{}
			case lost.IsZero():
				lost = now
			case now.Sub(lost) > patience:
				lost = time.Time{}
				m.remake(cache)
			}
		}
	}
}

// hasLeader reports whether the stream has a leader. It creates the stream if it is missing.
func (m *member) hasLeader(want jetstream.StreamConfig) (bool, error) {
	s, err := m.stream(m.closing, want)
	if err != nil {
		return false, err
	}
	c := s.CachedInfo().Cluster
	return c == nil || c.Leader != "", nil
}

func (m *member) remake(want jetstream.StreamConfig) {
	ctx, stop := context.WithTimeout(m.closing, 2*callWait)
	defer stop()
	if _, err := m.js.AccountInfo(ctx); err != nil {
		return // no majority: no stream has a leader, and nothing can be done
	}
	err := m.js.DeleteStream(ctx, want.Name)
	if err == nil || errors.Is(err, jetstream.ErrStreamNotFound) {
		_, err = m.create(ctx, want)
	}
	if err != nil && m.closing.Err() == nil {
		m.log.Warn().Err(err).Msgf("stream %s has no leader, and could not be made anew; trying again", want.Name)
		return
	}
	m.log.Warn().Msgf("stream %s had no leader for too long and was made anew: %s of the last day are forgotten",
		want.Name, events.AllResults)
}
