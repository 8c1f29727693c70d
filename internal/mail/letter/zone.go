package letter

import (
	"cmp"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// For returns the options of a letter whose text has its times in a recipient's zone. Without it they are in UTC, as programs get them.
func (o Options) For(c *events.Catalog, recipient string) Options {
	o.readerZone = oncall.Zone(*c, recipient)
	o.rotas = c.Rotas
	return o
}

func (o Options) zone() *time.Location { return cmp.Or(o.readerZone, time.UTC) }

// inZone moves the times in sentences and facts to the reader's zone. Arbiters have written some of them, long before anybody knew the
// reader. The output of plugins and people's notes must not pass through here.
func (o Options) inZone(sentences []string, facts ...[]fact) {
	for i := range sentences {
		sentences[i] = cause.InZone(sentences[i], o.zone())
	}
	for _, some := range facts {
		for i := range some {
			some[i].Value = cause.InZone(some[i].Value, o.zone())
		}
	}
}

// becauseInZone returns why a notice goes to its recipient, with the end of her turn in her zone.
func (o Options) becauseInZone(n *events.Notice) string {
	why, at := n.Because, Due(*n)
	for _, r := range o.rotas {
		until := r.Shifts(at, 1)[0].Until
		why = strings.Replace(why, oncall.Clock(until, "UTC", at), oncall.Clock(until, o.zone().String(), at), 1)
	}
	return why
}
