package why

import (
	"fmt"
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// spared returns the recipients for whom the parents may have suppressed the outage, while it has other recipients, too. No remark says so,
// but no mailer has tried to notify any of them.
func (m *incident) spared() []string {
	parents := cover.Parents(&m.Catalog, m.Check.Host, m.Catalog.Matching)
	if len(parents) == 0 {
		return nil
	}
	audience := cover.AudienceOf(&m.Catalog, m.Check, parents)
	tried := recipients(m.sendings(""))
	for i := range m.Retries {
		tried = append(tried, m.Retries[i].Notice.Recipient)
	}
	wasTried := func(name string) bool {
		return slices.ContainsFunc(tried, func(to string) bool { return oncall.MayReach(m.Catalog, name, to) })
	}
	if len(audience.Others) == 0 || slices.ContainsFunc(audience.Spared, wasTried) {
		return nil
	}
	return audience.Spared
}

// whySpared explains why some recipients have no notification.
func (m *incident) whySpared(spared []string) string {
	parents := m.Catalog.Hosts[m.Check.Host].Parents
	return fmt.Sprintf("%s %s the outages of the %s %s, and %s not notified of this one while %s down", alike.Few(spared), verb(spared, "gets", "get"),
		events.Plural(len(parents), "parent"), alike.Few(parents), verb(spared, "is", "are"), verb(parents, "that is", "those are"))
}
