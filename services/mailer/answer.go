package mailer

import (
	"context"
	"slices"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ring returns the keys in force; nil if there is no cluster key.
func (m *Mailer) ring() *key.Ring {
	if m.key == nil {
		return nil
	}
	return m.key()
}

// reader returns in whose name a recipient acknowledges: see oncall.Reader.
func (m *Mailer) reader(recipient string) string {
	if c := m.catalog.Load(); c != nil {
		return oncall.Reader(*c, recipient)
	}
	return recipient
}

// mayAnswer returns which outages a recipient may acknowledge: see oncall.Answerable.
func (m *Mailer) mayAnswer(recipient string) func(*events.Outage) bool {
	var c events.Catalog
	if known := m.catalog.Load(); known != nil {
		c = *known
	}
	return oncall.Answerable(c, recipient)
}

// mayAnswerAny reports whether a recipient may acknowledge one of a bundle's outages.
func (m *Mailer) mayAnswerAny(recipient string, bundle events.Bundle) bool {
	may := m.mayAnswer(recipient)
	return slices.ContainsFunc(bundle.Outages, func(o events.Bundled) bool { return may(&events.Outage{Check: o.Check}) })
}

// answerToken returns the token with which the recipient of some notices can acknowledge their outages; empty without a cluster key.
// For several outages it first stores their bundle, and returns nothing if that takes too long: the notification matters more.
func (m *Mailer) answerToken(notices ...events.Notice) string {
	latest := slices.MaxFunc(notices, func(a, b events.Notice) int { return letter.Due(a).Compare(letter.Due(b)) })
	a := key.Answer{Recipient: latest.Recipient, Outage: latest.Outage.Outage, Expires: letter.Due(latest).Add(key.AnswerLife)}
	if len(notices) == 1 {
		return m.ring().AnswerToken(a)
	}
	if m.ring() == nil {
		return ""
	}
	var bundle events.Bundle
	for _, n := range notices {
		bundle.Outages = append(bundle.Outages, events.Bundled{Outage: n.Outage.Outage, Check: n.Outage.Check})
	}
	ctx, cancel := context.WithTimeout(context.Background(), m.timing.bundle)
	defer cancel()
	if err := m.bus.Bundles().Put(ctx, bundle); err != nil {
		m.log.Warn().Err(err).Msgf("the notification to %s has no link for all its outages, because their list can't be stored", latest.Recipient)
		return ""
	}
	a.Outage, a.Bundle = bundle.Name(), true
	return m.ring().AnswerToken(a)
}
