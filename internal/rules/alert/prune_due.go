package alert

import "time"

const (
	pruneEvery = 24 * time.Hour
	pruneAgain = 10 * time.Minute // if the last time left too much
	pruneParts = 8                // a stream may grow by this part of a share in between
)

// Level is how full a stream is.
type Level struct {
	Share        // all that it has, whoever's it is
	Last  uint64 // sequence
}

// Pruning is the last time that an arbiter pruned the history. That reads whole streams, so it is done only when it may be needed.
type Pruning struct {
	At     time.Time        // zero: not since the start
	Levels map[string]Level // before it
	Left   bool             // a source was full, or it failed
}

// Due reports whether to prune again. A stream that has less than the share of alerts gives no reason.
func (p Pruning) Due(levels map[string]Level, shares map[string]Share, now time.Time) bool {
	if p.Left && now.Sub(p.At) >= pruneAgain {
		return true
	}
	for stream, share := range shares {
		l := levels[stream]
		grown := l.Last-p.Levels[stream].Last >= uint64(share.Messages/pruneParts)
		if (l.Messages > share.Messages || l.Bytes > share.Bytes) && (grown || now.Sub(p.At) >= pruneEvery) {
			return true
		}
	}
	return false
}
