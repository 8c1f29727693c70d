package listfile

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// addressNames are the names of the column with the addresses. The second group counts only if no column has a name from the first.
var addressNames = [][]string{
	{"email", "emails", "emailaddress", "emailaddresses", "emailadresse", "mail", "mailaddress", "subscriberemail"},
	{"address", "contact", "subscriber", "endpoint"},
}

func addressColumns(header []string) (columns []int) {
	for _, names := range addressNames {
		for i, name := range header {
			if slices.Contains(names, word(name)) {
				columns = append(columns, i)
			}
		}
		if len(columns) > 0 {
			break
		}
	}
	return columns
}

// ways are the ways in which Statuspage notifies a subscriber.
var ways = map[string]Skip{
	"email": taken, "mail": taken,
	"sms": NotByMail, "webhook": NotByMail, "slack": NotByMail, "teams": NotByMail, "msteams": NotByMail, "microsoftteams": NotByMail,
	"integrationpartner": NotByMail,
}

// statuses has ours, and those of Statuspage.
var statuses = map[string]Skip{
	"": taken, "subscribed": taken, "active": taken, "confirmed": taken,
	"setaside": SetAside, "quarantined": Quarantined, "unconfirmed": Unconfirmed, "pending": Unconfirmed, "unsubscribed": Unsubscribed,
}

// meaning makes "Subscription Status" and "status" the same, and "isActive" and "active".
func meaning(column string) string {
	name := word(column)
	for _, prefix := range []string{"is", "has", "subscriber", "subscription"} {
		name = strings.TrimPrefix(name, prefix)
	}
	return name
}

// judge returns what one cell says against sending mail to its row's address, and whether the cell has a meaning for us at all.
func judge(column, cell, address string) (skip Skip, counts bool, _ error) {
	known := true
	switch meaning(column) {
	case "mode":
		skip, known = ways[word(cell)]
	case "type": // It may also be a kind of customer.
		skip, counts = ways[word(cell)]
		return skip, counts, nil
	case "status", "state":
		skip, known = statuses[word(cell)]
	case "quarantined", "quarantinedat", "purgeat", "cleantime":
		skip, known = either(cell, Quarantined, taken)
	case "unsubscribed", "unsubscribedat", "unsubscribedon", "unsubscribedate", "unsubtime", "optout", "optedout":
		skip, known = either(cell, Unsubscribed, taken)
	case "subscribed", "active":
		skip, known = either(cell, taken, Unsubscribed)
	case "confirmed", "confirmedat", "verified", "verifiedat", "emailverifiedat":
		skip, known = either(cell, taken, Unconfirmed)
	case "phone", "phonenumber", "endpoint", "workspacename":
		if address == "" && cell != "" {
			skip = NotByMail
		}
	default:
		return taken, false, nil
	}
	if !known {
		return taken, true, fmt.Errorf("%q in the column %q doesn't say whether this person wants mail; correct it, or remove the row or the column",
			events.Excerpt(cell), events.Excerpt(column))
	}
	return skip, true, nil
}

// either reads a cell that says yes or no. A date, however it is spelled, says yes.
func either(cell string, ifYes, ifNo Skip) (_ Skip, known bool) {
	switch word(cell) {
	case "", "no", "n", "false", "f", "0", "null", "nil", "none", "na", "nan":
		return ifNo, true
	case "yes", "y", "true", "t":
		return ifYes, true
	}
	return ifYes, strings.ContainsAny(cell, "123456789")
}
