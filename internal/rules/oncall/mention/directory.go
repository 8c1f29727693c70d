package mention

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// How long it takes until the chat is asked again.
const (
	afterFound   = 24 * time.Hour
	afterUnknown = 10 * time.Minute
	afterFailure = time.Minute
)

// Directory is what a chat has said about mail addresses. The zero value is ready for use.
type Directory struct {
	members map[string]member // by address
	failure string            // why the last lookup failed; empty: it didn't
	retry   time.Time         // after a failure, nobody is looked up before
}

type member struct {
	id    string // empty: the chat doesn't know the address
	stale time.Time
}

// Due returns the next address to look up for some people; empty if there is none.
func (d *Directory) Due(c events.Catalog, people []string, now time.Time) string {
	if now.Before(d.retry) {
		return ""
	}
	for _, who := range people {
		for _, address := range Addresses(c, who) {
			m := d.members[address]
			if !now.Before(m.stale) {
				return address
			}
			if m.id != "" {
				break
			}
		}
	}
	return ""
}

// Store records the id for an address. It is empty if the chat doesn't know the address.
func (d *Directory) Store(address, id string, now time.Time) {
	if d.members == nil {
		d.members = map[string]member{}
	}
	life := afterFound
	if id == "" {
		life = afterUnknown
	}
	d.members[address] = member{id, now.Add(life)}
	d.failure = ""
}

// Fail records that a lookup has failed, and how long the chat asks us to wait. The known ids stay in use.
func (d *Directory) Fail(why string, wait time.Duration, now time.Time) {
	d.failure = why
	d.retry = now.Add(max(wait, afterFailure))
}

// IDs returns the ids of those people who have been found, each once.
func (d *Directory) IDs(c events.Catalog, people []string) (ids []string) {
	for _, who := range people {
		if id := d.id(c, who); id != "" && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

func (d *Directory) id(c events.Catalog, who string) string {
	for _, address := range Addresses(c, who) {
		if id := d.members[address].id; id != "" {
			return id
		}
	}
	return ""
}

// Missing returns who can't be mentioned, and why the first of them can't. Whoever only waits for her lookup isn't missing.
func (d *Directory) Missing(c events.Catalog, people []string) (missing []string, why string) {
	for _, who := range people {
		reason := d.obstacle(c, who)
		if reason == "" {
			continue
		}
		if len(missing) == 0 {
			why = reason
		}
		missing = append(missing, who)
	}
	return missing, why
}

func (d *Directory) obstacle(c events.Catalog, who string) string {
	addresses := Addresses(c, who)
	neverAnswered := func(address string) bool { return d.members[address].stale.IsZero() }
	switch {
	case d.id(c, who) != "":
		return ""
	case events.RotaOf(who) != "":
		return fmt.Sprintf("oncall.d/%s doesn't exist", events.RotaOf(who))
	case len(addresses) == 0:
		return who + " has no mail address"
	case slices.ContainsFunc(addresses, neverAnswered):
		return d.failure
	default:
		return "the chat has no member with the address " + strings.Join(addresses, " or ")
	}
}
