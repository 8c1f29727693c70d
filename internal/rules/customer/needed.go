package customer

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
)

// A Record has its page's past, so only the last days of the logs matter. A page without one needs all that it shows.

// OutagesFrom returns from when on the pages need the events of outages, besides those that are open.
func (f *Facts) OutagesFrom() time.Time {
	const margin = 2 * day // A component looks at the day before Since. The other one is for clocks that differ.
	return f.earliest(func(c *tracked) time.Time { return moment.Earlier(c.Since, f.Now).Add(-margin) })
}

// SummariesFrom returns the first day whose summaries the pages need.
func (f *Facts) SummariesFrom() time.Time {
	return f.earliest(func(c *tracked) time.Time { return c.Counted }).Truncate(day)
}

// earliest returns the earliest time that a component needs, between now and the day before the first one that pages show.
func (f *Facts) earliest(needs func(*tracked) time.Time) time.Time {
	from, oldest := f.Now, f.Now.Add(-(Days+1)*day)
	for _, p := range f.Catalog.Pages {
		r := f.Records[p.Name]
		if r == nil || r.validate() != nil {
			return oldest
		}
		for _, c := range r.Components {
			from = moment.Earlier(from, needs(c))
		}
	}
	return moment.Later(from, oldest)
}
