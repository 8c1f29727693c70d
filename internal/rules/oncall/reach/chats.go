package reach

import (
	"slices"

	"github.com/dmonitor/dmonitor/internal/base/trait"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/oncall"
)

// IsMereChat reports whether an address is a chat on which nobody relies to be woken: it is no person's step, and has no turn in a rota.
func IsMereChat(c events.Catalog, address string) bool {
	traits := trait.OfRecipient(address)
	isChat := traits.Shared && !traits.Machine && !traits.Incidents
	if !isChat || len(oncall.Owners(c, address)) > 0 {
		return false
	}
	return !slices.ContainsFunc(oncall.UsedRotas(&c), func(rota string) bool { return oncall.MayBeOnCall(c, events.RotaChannel+"/"+rota, address) })
}
