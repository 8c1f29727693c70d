package embed

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

// behindAfter is how long a copy may lack an entry that the others have. A distant copy of a busy log always lacks the latest ones.
const behindAfter = 20 * time.Second

// A follower is another member's copy of a log that this one leads.
type follower struct{ member, log string }

// A lag says that a copy lacked the last entries of those that were committed at some time.
type lag struct {
	committed, lacking uint64
	seen               time.Time
}

// lags remembers for each copy the oldest lag that it hasn't made up for.
type lags struct {
	mu     sync.Mutex
	oldest map[follower]lag

	filling map[string]uint64 // see Server.filling
	grown   time.Time         // when that last changed
}

// stalledAfter is longer than the server waits before it asks again for the rest of a copy.
const stalledAfter = time.Minute

// stalled reports whether none of this member's copies that are being filled has grown lately. They share a line, so one may have to wait.
func (l *lags) stalled(filling map[string]uint64, now time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !maps.Equal(filling, l.filling) {
		l.filling, l.grown = filling, now
	}
	return now.Sub(l.grown) >= stalledAfter
}

// see takes the present lags, and returns the members that are behind, each with the name of such a log.
func (l *lags) see(present map[follower]lag) map[string]string {
	l.mu.Lock()
	defer l.mu.Unlock()
	behind := map[string]string{}
	oldest := maps.Clone(present)
	for r, now := range present {
		before, lagged := l.oldest[r]
		if !lagged || now.committed >= before.committed+now.lacking {
			continue
		}
		oldest[r] = before
		if now.seen.Sub(before.seen) >= behindAfter {
			behind[r.member] = max(behind[r.member], r.log)
		}
	}
	l.oldest = oldest
	return behind
}

// Behind returns the members that are connected but have lacked an entry for 20 s, each with the name of such a log. It looks at the logs
// on disk that this member leads, and must be called every few seconds. The cause may be a disk, a slow line, or a new node.
func (s *Server) Behind() map[string]string {
	if !s.Clustered() {
		return nil
	}
	return s.lags.see(s.lagging(time.Now()))
}

func (s *Server) lagging(now time.Time) map[follower]lag {
	account := server.DEFAULT_GLOBAL_ACCOUNT
	groups := s.ns.Raftz(&server.RaftzOptions{AccountFilter: account})
	z, err := s.ns.Jsz(&server.JSzOptions{Account: account, Streams: true, Config: true, RaftGroups: true})
	if err != nil || groups == nil {
		return nil // It stores nothing itself, or is stopping.
	}
	out := map[follower]lag{}
	here := s.Here()
	for _, a := range z.AccountDetails {
		for _, d := range a.Streams {
			leads := d.Cluster != nil && d.Cluster.Leader == s.o.Name
			onDisk := d.Config != nil && d.Config.Storage == server.FileStorage
			if !leads || !onDisk {
				continue
			}
			for _, r := range d.Cluster.Replicas {
				if r.Lag > 0 && slices.Contains(here, r.Name) {
					out[follower{r.Name, d.Name}] = lag{(*groups)[account][d.RaftGroup].Committed, r.Lag, now}
				}
			}
		}
	}
	return out
}
