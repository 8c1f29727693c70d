package arbiter

import (
	"strings"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// acknowledgeableCalls returns the calls whose voice asks for an acknowledgement. That takes a cluster key, and `answers: no` turns it off.
func acknowledgeableCalls(c events.Catalog, ring key.Source) (calls []string) {
	if ring == nil {
		return nil
	}
	for _, r := range c.Recipients {
		if channel, _ := events.ChannelOf(r.Address); channel != trait.CallChannel || r.Sealed == "" {
			continue
		}
		plain, err := ring().Open(r.Sealed, r.Address)
		if err != nil {
			continue // The mailer reports that.
		}
		settings, err := events.ParseChannelSettings(plain)
		if err == nil && strings.TrimSpace(settings.Values["answers"]) != "no" {
			calls = append(calls, r.Address)
		}
	}
	return calls
}
