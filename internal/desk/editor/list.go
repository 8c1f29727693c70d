package editor

import (
	"context"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/rules/sitelist"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// ListWait is how long a caller should give AddList.
	ListWait = 2 * time.Minute
	// firstRequestsWait is how long a list waits for the first requests to all its sites.
	firstRequestsWait = 10 * time.Second
	requestsAtOnce    = 64
)

// ListRequest asks for checks of the sites in a pasted text.
type ListRequest struct {
	Who     access.Person
	Form    Form // its URL is the text, and each web check gets its other settings
	Domains bool // each registered domain gets a check, too
	DryRun  bool // store nothing, and request no site
}

// Fate is what a list does to a check.
type Fate string

// The fates.
const (
	FateNew     Fate = "new"
	FateJoins   Fate = "joins"    // it exists, and gets the list's group
	FateExists  Fate = "exists"   // it stays as it is
	FateLeftOut Fate = "left out" // its registry can't be asked
	FateRefused Fate = "refused"
)

// Item is one check of a list.
type Item struct {
	Line  int
	Check events.Check
	What  string // the URL, or the domain
	Fate  Fate
	Note  string // what the person should know, such as why it is refused

	form     Form   // of a new one; of one that joins, only its group counts
	revision string // of one that joins
}

// Listed is what a list does, or would do.
type Listed struct {
	Sites, Domains []Item
	Skipped        []sitelist.Skipped
}

// Items returns the sites, and then the domains.
func (l Listed) Items() []Item { return slices.Concat(l.Sites, l.Domains) }

// Count returns how many checks have a fate.
func (l Listed) Count(fate Fate) int {
	return len(slices.DeleteFunc(l.Items(), func(it Item) bool { return it.Fate != fate }))
}

// HasMistakes reports whether an address got no check.
func (l Listed) HasMistakes() bool {
	return l.Count(FateRefused) > 0 || slices.ContainsFunc(l.Skipped, func(s sitelist.Skipped) bool { return s.Wrong })
}

// AddList gives each site of a list a web check, unless it has one. So after an error, the same list can be added again.
func (e *Editor) AddList(ctx context.Context, r ListRequest) (Listed, error) {
	list, err := sitelist.Read(r.Form.URL)
	if err != nil {
		return Listed{}, err
	}
	b, err := e.begin(ctx)
	if err != nil {
		return Listed{}, err
	}
	if err := b.vetSettings(r); err != nil {
		return Listed{}, err
	}
	stored, err := e.List(ctx)
	if err != nil {
		return Listed{}, err
	}
	p := newPlanner(r, b.cat, stored)
	l := Listed{Skipped: list.Skipped}
	for _, site := range list.Sites {
		l.Sites = append(l.Sites, p.site(site))
	}
	if r.Domains {
		l.Domains = p.domains(l.Sites)
	}
	var asking sync.WaitGroup
	asking.Go(func() { e.askRegistries(ctx, l.Domains) })
	if !r.DryRun {
		b.requestSites(ctx, l.Sites)
	}
	asking.Wait()
	defer b.publish(ctx)
	if err := b.save(ctx, r, l.Sites); err != nil {
		return Listed{}, err
	}
	return l, b.save(ctx, r, l.Domains)
}

// vetSettings refuses what would be wrong with each check of a list.
func (b *batch) vetSettings(r ListRequest) error {
	if err := r.Who.May(access.Editor); err != nil {
		return err
	}
	if r.Form.Host+r.Form.Test != "" {
		return refusal.New(refusal.Invalid, "the checks of a list get their hosts and names from their addresses; leave those empty")
	}
	if r.Form.Group != "" {
		if err := vetGroup(r.Who, r.Form.Group); err != nil {
			return err
		}
	}
	sample := r.Form.Sample()
	_, err := b.vet(sample.Check(), sample.File())
	return err
}

// requestSites requests each new site once, and adds the conditions that its reply suggests.
func (b *batch) requestSites(ctx context.Context, sites []Item) {
	// No deadline: a socket could notice it before ctx does, and the site would get the blame.
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	defer time.AfterFunc(firstRequestsWait, stop).Stop()
	var requests errgroup.Group
	requests.SetLimit(requestsAtOnce)
	for i := range sites {
		it := &sites[i]
		if it.Fate != FateNew {
			continue
		}
		requests.Go(func() error {
			var doubt string
			it.form, doubt = b.previewed(ctx, it.form)
			it.addNotes(doubt)
			return nil
		})
	}
	_ = requests.Wait() // None returns an error.
}

// save stores the items that are new or join the group, and marks those that are refused.
func (b *batch) save(ctx context.Context, r ListRequest, items []Item) error {
	var changes []Change
	var changed []*Item
	for i, it := range items {
		c := Change{Check: it.Check, Match: it.revision, Group: &it.form.Group}
		if it.Fate == FateNew {
			c.Match = None
			c.Text = new(it.form.File())
		} else if it.Fate != FateJoins {
			continue
		}
		changes = append(changes, c)
		changed = append(changed, &items[i])
	}
	results, err := b.many(ctx, r.Who, changes, r.DryRun)
	if err != nil {
		return err
	}
	for i, result := range results {
		if result.Refused != nil {
			changed[i].refuse(result.Refused)
		}
	}
	return nil
}

func (it *Item) refuse(why error) {
	it.Fate = FateRefused
	it.Note = why.Error()
	if all := MistakesIn(why); len(all) > 0 { // Its file and line would mean nothing here.
		it.Note = all[0].Message
	}
}
