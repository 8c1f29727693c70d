package guard

import (
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// lostSubscribers returns the status pages that would stop mailing their subscribers. A renamed page is one of them, because the list
// belongs to the name.
func lostSubscribers(before, after events.Catalog) (all []Damage) {
	for _, old := range before.Pages {
		mailed := whyNoMail(before, old.Name) == ""
		if why := whyNoMail(after, old.Name); mailed && why != "" {
			all = append(all, Damage{Subscribers, "the status page " + old.Name + " would " + why + ", and its subscribers would get no more mail"})
		}
	}
	return all
}

// whyNoMail completes "the page would". It is empty for a page that mails its subscribers.
func whyNoMail(c events.Catalog, page string) string {
	at := slices.IndexFunc(c.Pages, func(p events.StatusPage) bool { return p.Name == page })
	switch {
	case at < 0:
		return "be gone"
	case c.Pages[at].Mail == nil:
		return "lose subscribe: mail"
	case customer.FormAddress(&c.Pages[at], c.Cluster) == "":
		return "have no address for its links"
	}
	return ""
}
