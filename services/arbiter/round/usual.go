package round

import (
	"math"
	"net/netip"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// changeWeight is for how many runs a change of the address is remembered.
	changeWeight = 100
	// poolMargin is by how many bits a pool may be larger than the part of it that a node has seen.
	poolMargin = 3
	// cleanRuns in a row end a time of lost pings. A limit on pings needn't hit every run.
	cleanRuns = 10
)

// usual is what a node's runs of a check have been like, in eight bytes. What was always so doesn't explain a failure.
type usual struct {
	lossless     uint32 // see losslessAt, in Unix seconds; 0: never
	cleanMissing uint8  // how many of cleanRuns are still to come

	addressChurn uint8 // grows when the address changes, and shrinks with each run that works
	commonBits   uint8 // how many leading bits those changes have left alone
}

// noteAddress takes the addresses of the last two runs that worked. A name with both families may be reached by either, so that is no change.
func (u *usual) noteAddress(last, next netip.Addr) {
	changed := last.BitLen() == next.BitLen() && last != next
	if !changed {
		u.addressChurn = max(u.addressChurn, 1) - 1
		return
	}
	if u.addressChurn == 0 {
		u.commonBits = math.MaxUint8
	}
	for u.commonBits > 0 && !netip.PrefixFrom(last, int(u.commonBits)).Contains(next) {
		u.commonBits--
	}
	u.addressChurn = uint8(min(int(u.addressChurn)+changeWeight, math.MaxUint8))
}

// pool returns the network around the last address in which the addresses rotate, as those of a CDN do. It is zero unless the address has
// lately changed more than once.
func (u *usual) pool(last netip.Addr) netip.Prefix {
	if u.addressChurn <= changeWeight {
		return netip.Prefix{}
	}
	return netip.PrefixFrom(last, max(int(u.commonBits)-poolMargin, 0)).Masked()
}

// notePings takes the probe of any run. Only a run in which pings were answered counts.
func (u *usual) notePings(p *events.Probe, at time.Time) {
	if p == nil || p.Transport != events.TransportICMP || p.Failed != "" {
		return
	}
	if p.Lost {
		u.cleanMissing = cleanRuns
		return
	}
	u.cleanMissing = max(u.cleanMissing, 1) - 1
	if u.cleanMissing == 0 {
		u.lossless = uint32(min(max(at.Unix(), 0), math.MaxUint32))
	}
}

// losslessAt returns the last time at which none of the latest runs had lost a ping; long ago if there was none.
func (u *usual) losslessAt() time.Time { return time.Unix(int64(u.lossless), 0) }
