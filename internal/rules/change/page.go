package change

import (
	"fmt"
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func (p pair) page(name string, action Action) (sentences []string) {
	old, next := pageOf(p.before, name), pageOf(p.after, name)
	switch action {
	case Added:
		return subscriberEffects(&old, &next)
	case Removed:
		sentences = []string{"the status page " + name + " is not served any more"}
	default:
		sentences = componentEdits(&old, &next)
	}
	if gone := without(old.Recipients, next.Recipients); len(gone) > 0 {
		sentences = append(sentences, "no more updates reach "+few(gone)+", not even the end of an open incident")
	}
	return append(sentences, subscriberEffects(&old, &next)...)
}

// pageOf returns a page by its name; the zero value if there is none.
func pageOf(c *events.Catalog, name string) events.StatusPage {
	if i := slices.IndexFunc(c.Pages, func(p events.StatusPage) bool { return p.Name == name }); i >= 0 {
		return c.Pages[i]
	}
	return events.StatusPage{}
}

// componentEdits says which components come, go or get another key, as the page itself will see it.
func componentEdits(old, next *events.StatusPage) []string {
	var added, removed, renamed []string
	former := customer.FormerKeys(old, next)
	for i, c := range next.Components {
		if former[i] == "" {
			added = append(added, c.Name)
		} else if former[i] != c.Name {
			renamed = append(renamed, former[i]+" to "+c.Name)
		}
	}
	for _, c := range old.Components {
		if !slices.Contains(former, c.Name) {
			removed = append(removed, c.Name)
		}
	}
	sentences := comeAndGo("component", removed, added)
	if len(renamed) > 0 {
		sentences = append(sentences, fmt.Sprintf("%s renamed (%s)", events.Count(len(renamed), "component"), few(renamed)))
	}
	if len(removed)+len(renamed) > 0 {
		sentences = append(sentences, "past incidents stay as they are")
	}
	return sentences
}
