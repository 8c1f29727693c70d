package quiet

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Suppose the team gets the outages of a web server and of the sites behind it, and a customer gets only those of her sites. Then the
// parent doesn't cover a site's outage: she is notified as usual, and no remark is stored. The outbox leaves the team out meanwhile.

// audienceOf returns which recipients of a check are notified of its parents.
func (b *Book) audienceOf(c events.Check) cover.Audience {
	audience, known := b.audiences[c]
	if parents := b.parentsOf(c.Host); !known && len(parents) > 0 {
		audience = cover.AudienceOf(&b.catalog, c, parents)
		if _, configured := b.catalog.Checks[c]; configured { // Alerts have ever new names, and change without the configuration.
			b.audiences[c] = audience
		}
	}
	return audience
}

// Spared returns the recipients of a check who are notified of its parents, as configured. It returns none unless there are others, too.
func (b *Book) Spared(c events.Check) []string {
	if audience := b.audienceOf(c); len(audience.Others) > 0 {
		return audience.Spared
	}
	return nil
}

// Spares reports whether the parents keep the Spared recipients from being notified of an outage, or did so when it ended.
func (b *Book) Spares(c events.Check, id string, now time.Time) (Cover, bool) {
	x := b.checks[c][id]
	if x == nil {
		return Cover{}, false
	}
	back, _ := b.backSince(b.mayCover(c))
	unknownToThem := &outage{opened: x.opened}
	return b.byParents(c, unknownToThem, moment.Sooner(x.closed, now), back.After(x.opened))
}

// QuietForSpared reports whether something besides an acknowledgement keeps the Spared recipients from being notified of an open outage,
// and until when; zero: that isn't known. If it was acknowledged while it was suppressed for everybody, it stays quiet.
func (b *Book) QuietForSpared(c events.Check, id string, now time.Time) (until time.Time, isQuiet bool) {
	x := b.checks[c][id]
	if x == nil || x.informed().IsZero() && x.withheld.Cause != events.ByFlapping {
		return until, true
	}
	cov, covered := b.coverAlone(c, x, now)
	if !covered {
		cov, covered = b.Spares(c, id, now)
	}
	return cov.Until, covered
}

// SparedUntil returns when the parents had stopped sparing those recipients an outage, by what was known at a given time. It returns the
// zero time if they hadn't begun, or hadn't stopped.
func (b *Book) SparedUntil(c events.Check, id string, at time.Time) time.Time {
	x := b.checks[c][id]
	if x == nil {
		return time.Time{}
	}
	freed := moment.Sooner(b.freedByParents(c, x, at), b.freedByFlappingParents(c, x, at))
	if !freed.After(x.opened) || freed.After(at) {
		return time.Time{}
	}
	return moment.Earlier(freed.Add(b.nextRun(c)), at)
}
