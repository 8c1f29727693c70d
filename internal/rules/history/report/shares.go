package report

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The table has the sums of a check's downtimes, as the arbiter counted them when they happened. The list shares the same downtimes out
// among the outages. So both agree, and neither depends on today's configuration.

const (
	// slack is by how much a downtime may miss its outage: the arbiter counts once a second, and by another clock than the one in the event.
	slack = time.Minute
	// noticeable is the least time of an outage that the list calls uncounted.
	noticeable = events.Millis(10 * time.Second)
)

// downtimes returns the downtimes of a check, the oldest first.
func (l *Ledger) downtimes(c events.Check) []events.Downtime {
	if t, ok := l.stored[c]; ok {
		return events.DowntimesOr(t.Downtimes, events.Downtime{From: l.from, Until: l.to, Down: t.Down, Silenced: t.Silenced})
	}
	if a := l.accounts[c]; a != nil {
		return a.downtimes
	}
	return nil
}

// during returns the part of an outage that lay in the month.
func (l *Ledger) during(o *Outage) interval {
	if o.Ended.IsZero() {
		return interval{from: moment.Later(o.Opened, l.from), to: l.until}
	}
	return interval{from: moment.Later(o.Opened, l.from), to: moment.Earlier(o.Ended, l.until)}
}

func (i interval) within(from, to time.Time) interval {
	return interval{from: moment.Later(i.from, from), to: moment.Earlier(i.to, to)}
}

func (i interval) length() time.Duration { return max(i.to.Sub(i.from), 0) }

// shareOut sets the times of a check's outages.
func (l *Ledger) shareOut(downtimes []events.Downtime, outages []Outage) {
	for _, d := range downtimes {
		if !l.share(d, outages, 0) {
			l.share(d, outages, slack)
		}
	}
	for i := range outages {
		o := &outages[i]
		if rest := events.Millis(l.during(o).length().Truncate(time.Millisecond)) - o.Down - o.Silenced; rest >= noticeable {
			o.Uncounted = rest
		}
	}
}

// share adds a downtime to the outages that overlap it or its margin, and reports whether there are any. Usually there is one.
func (l *Ledger) share(d events.Downtime, outages []Outage, margin time.Duration) bool {
	overlaps, planned := make([]time.Duration, len(outages)), make([]time.Duration, len(outages))
	for i := range outages {
		part := l.during(&outages[i]).within(d.From.Add(-margin), d.Until.Add(margin))
		overlaps[i] = part.length()
		if overlaps[i] > 0 && d.Down > 0 && d.Silenced > 0 {
			planned[i] = l.planned(outages[i].Check, part)
		}
	}
	open := sum(overlaps)
	if open == 0 {
		return false
	}
	down, silenced := d.Down.Duration(), d.Silenced.Duration()
	if down+silenced > open+slack { // The rest belongs to outages that the log has forgotten.
		parts := split(open, []time.Duration{down, silenced})
		down, silenced = parts[0], parts[1]
	}
	// If the downtime counted in both ways, its silenced time goes first to where the log shows that something was planned.
	known := split(min(silenced, sum(planned)), planned)
	if sum(known) < open {
		for i := range overlaps {
			overlaps[i] -= known[i]
		}
	}
	downs, silenceds := split(down, overlaps), split(silenced-sum(known), overlaps)
	for i := range outages {
		outages[i].Down += events.Millis(downs[i])
		outages[i].Silenced += events.Millis(known[i] + silenceds[i])
	}
	return true
}

func sum(all []time.Duration) (total time.Duration) {
	for _, d := range all {
		total += d
	}
	return total
}

// split divides a time in proportion to some weights. The parts add up to it, unless all weights are 0.
func split(total time.Duration, weights []time.Duration) []time.Duration {
	parts, rest := make([]time.Duration, len(weights)), sum(weights)
	for i, w := range weights {
		parts[i] = total
		if w < rest {
			parts[i] = min(time.Duration(float64(total)*float64(w)/float64(rest)).Round(time.Millisecond), total)
		} else if w == 0 {
			parts[i] = 0
		}
		total, rest = total-parts[i], rest-w
	}
	return parts
}

// AddSilences adds silences. They help to share out the times that older versions stored without their intervals.
func (l *Ledger) AddSilences(all []events.Silence) {
	for _, s := range all {
		if s.Until.After(l.from) && s.From.Before(l.until) {
			l.silences = append(l.silences, s)
		}
	}
}

// AddRemark adds a remark, for the same purpose: it may say that an outage began in planned time, and until when that lasted.
func (l *Ledger) AddRemark(r events.Remark) {
	if o := l.outages[r.Outage]; o != nil && r.Event == events.Opened && (r.Cause == events.BySilence || r.Cause == events.ByMaintenance) {
		l.suppressed[r.Check] = append(l.suppressed[r.Check], interval{from: o.Opened, to: r.Until})
	}
}

// planned returns how much of an interval the log shows as planned.
func (l *Ledger) planned(c events.Check, in interval) (total time.Duration) {
	times := slices.Clone(l.suppressed[c])
	for _, s := range l.silences {
		if events.MatchPattern(s.Pattern, c) {
			times = append(times, interval{from: s.From, to: s.Until})
		}
	}
	slices.SortFunc(times, func(a, b interval) int { return a.from.Compare(b.from) })
	for _, t := range times {
		total += t.within(in.from, in.to).length()
		in.from = moment.Later(in.from, t.to)
	}
	return total
}
