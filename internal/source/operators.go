package source

import (
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Before format 10, a source didn't say whether a channel is an operator by default or because its file says so. A status page takes the
// outages away only from the first kind. No node reads the files of an applied or old source again, so the stored ones have to tell.

func lacksOperatorBy(r events.Recipient) bool {
	return r.OperatorBy == "" && events.IsChannel(r.Address) && r.GetsAllByDefault()
}

// withOperatorBy returns channels that say why they are operators, as far as their texts are there.
func withOperatorBy(channels []events.Recipient, texts map[string][]byte) []events.Recipient {
	channels = slices.Clone(channels)
	for i, r := range channels {
		text, isStored := texts[strings.ToLower(confdir.AlertDir+"/"+r.Address)]
		if isStored && lacksOperatorBy(r) {
			channels[i].OperatorBy = confdir.OperatorByIn(r.Address, text)
		}
	}
	return channels
}
