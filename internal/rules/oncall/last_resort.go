package oncall

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// NetFormat is the first format with the safety net.
const NetFormat = 6

// InNet reports whether the safety net applies to the outage that an event opens: it goes to the operators if it has no recipients, and is a
// problem of dmonitor itself if it reaches nobody. Outages from before the last node's upgrade are left alone.
func InNet(opened *events.Outage) bool { return opened.Format >= NetFormat }

// NotifiesAnybody reports whether any file names somebody who is notified of outages or of dmonitor's own problems. Some clusters only run
// beside another tool, or publish on the bus. It may go through all checks.
func NotifiesAnybody(c events.Catalog) bool {
	for i := range c.Recipients {
		onlyAStep := slices.Equal(c.Recipients[i].Hosts, []string{"off"})
		if c.Recipients[i].Operator || !onlyAStep {
			return true
		}
	}
	for _, sender := range c.Inbound {
		if len(sender.Everybody()) > 0 {
			return true
		}
	}
	for check := range c.Checks {
		if len(c.Checks[check].Recipients) > 0 {
			return true
		}
	}
	return false
}

// Orphan reports whether no file names a recipient for a check or an alert, and none says that nobody is wanted.
func Orphan(c events.Catalog, check events.Check) bool {
	def, known := c.Definition(check)
	if !known || def.NoRecipients || namesRecipients(c, check) {
		return false
	}
	return !slices.ContainsFunc(c.Recipients, func(r events.Recipient) bool { return r.Wants(check) })
}

// namesRecipients reports whether a check, an alert or its sender has a list of recipients. The definition of an alert can't tell: it has
// the operators if there is no list.
func namesRecipients(c events.Catalog, check events.Check) bool {
	if def, isCheck := c.Checks[check]; isCheck {
		return len(def.Recipients) > 0
	}
	alert := c.Alerts[check]
	if len(alert.Recipients) > 0 {
		return true
	}
	sender := c.Inbound[alert.By]
	named, _ := sender.RecipientsFor(&alert.Alert)
	return !alert.Manual && len(named) > 0
}

// Recipients returns the recipients of an outage in the safety net. Those of an orphan are the operators, with their hours and delays.
func Recipients(c events.Catalog, check events.Check) []events.Recipient {
	if all := c.RecipientSettings(check); len(all) > 0 || !Orphan(c, check) {
		return all
	}
	return OperatorSettings(c)
}

// RecipientsIf is Recipients for an outage that may be from before the safety net.
func RecipientsIf(inNet bool, c events.Catalog, check events.Check) []events.Recipient {
	if inNet {
		return Recipients(c, check)
	}
	return c.RecipientSettings(check)
}

// AsConfigured returns the addresses of recipients. Rotas and people stay as they are.
func AsConfigured(recipients []events.Recipient) []string {
	names := make([]string, len(recipients))
	for i := range recipients {
		names[i] = recipients[i].Address
	}
	return names
}

// Audience says in words who is notified of a new outage of a check, and why if that isn't its recipients.
func Audience(c events.Catalog, check events.Check) string {
	def, _ := c.Definition(check)
	names := strings.Join(AsConfigured(Recipients(c, check)), ", ")
	switch {
	case def.NoRecipients:
		return "nobody, on purpose (recipients: none)"
	case names == "":
		return "nobody: it has no recipients, and there is no operator"
	case Orphan(c, check):
		return "the operators (" + names + "), because it has no recipients"
	default:
		return names
	}
}

// OrphanRemedy says which file to edit, so that an orphan gets recipients. It begins in lower case, and has no full stop.
func OrphanRemedy(c events.Catalog, check events.Check) string {
	byPattern := fmt.Sprintf("add %s to the hosts of a file in alert.d", check.Host)
	def, isCheck := c.Checks[check]
	var place string
	switch {
	case !isCheck && c.Alerts[check].Manual:
		return byPattern
	case !isCheck:
		place = "inbound.d/" + c.Alerts[check].By
	case def.Stored():
		place = "the check's form on the web page"
	default:
		place = setting.File(check.Host, def.Group, check.Test)
	}
	return fmt.Sprintf(`name its recipients in %s ("recipients: none" if nobody is wanted), or %s`, place, byPattern)
}

// BecauseOrphan tells an operator why she gets the outage of an orphan, before the usual reason from Because.
func BecauseOrphan(c events.Catalog, check events.Check, usual string) string {
	if !Orphan(c, check) {
		return usual
	}
	text := "It has no recipients, so it goes to the operators. To change that, " + OrphanRemedy(c, check) + "."
	if usual == "" {
		return text
	}
	return text + " " + usual
}

// AtOnce returns who is notified as soon as an outage begins.
func AtOnce(c events.Catalog, recipients []events.Recipient, began time.Time) (to []string) {
	for _, s := range StepsFor(c, recipients, began) {
		if !s.Due.After(began) {
			to = append(to, s.To...)
		}
	}
	return Once(to)
}
