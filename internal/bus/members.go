package bus

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	lookEvery   = time.Second      // how often a member checks which others it is connected to
	settleAfter = 10 * time.Second // by then the logs of a member that came back are complete: 1 to 10 s were measured
	maxMembers  = 64               // more answers are not read
)

// Members returns the names of the other members that this one is connected to, sorted. It returns none for a standalone member
// and for a process that embeds none. It takes about 5.5 s to notice a broken link.
func (b *Bus) Members() []string { return b.membership.here() }

// watchMembers treats the return of another member as a reconnection. This process stays connected to its own server
// meanwhile, so it wouldn't notice otherwise that it missed messages. watchMembers reports it twice: at once, and when the copies of
// the logs are complete. From then on it also checks who leads (lead.go).
func (m *member) watchMembers() {
	tick := ticker.New(lookEvery)
	defer tick.Stop()
	var links map[string]uint64
	settled, lead := time.NewTimer(0), time.NewTimer(0)
	<-settled.C
	<-lead.C
	for {
		select {
		case <-m.closing.Done():
			return
		case <-settled.C:
			m.callAgain("the logs should be complete again", missedEntries)
			lead.Reset(0)
		case <-lead.C:
			m.background(func() {
				again := leadEvery
				if err := m.takeLead(); err != nil {
					m.log.Debug().Err(err).Msg("no node leads all that a mail needs yet; trying again")
					again = settleAfter
				}
				lead.Reset(again)
			})
		case <-tick.C:
			now := m.srv.Links()
			back, lost := compareLinks(links, now)
			for _, name := range back {
				m.reconnected("a node is back: " + name)
				settled.Reset(settleAfter)
			}
			for _, name := range lost {
				m.log.Warn().Msgf("lost the connection to the node %s", name)
			}
			links = now
		}
	}
}

// compareLinks returns the members that have connected since the last look, and those that are gone. A restart can be over between
// two looks, so a member with a new connection is back, too.
func compareLinks(before, now map[string]uint64) (back, lost []string) {
	for _, name := range slices.Sorted(maps.Keys(now)) {
		if link, ok := before[name]; !ok || link != now[name] {
			back = append(back, name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(before)) {
		if _, ok := now[name]; !ok {
			lost = append(lost, name)
		}
	}
	return back, lost
}

// A Member is what a member of the bus reports about itself.
type Member struct {
	Name    string         `json:"name"`
	Site    string         `json:"site"`
	Version string         `json:"version"`
	Format  int            `json:"format,omitempty"` // see events.Format; 0: 3 or older
	Listed  []embed.Listed `json:"listed"`           // its list of nodes, with the names of those that answer
	// Known has the names of the nodes in its list, by address. A node that doesn't answer is there if it has ever answered this
	// member at that address.
	Known map[string]string `json:"known,omitempty"`
	// Dropped are the names of nodes that were in its list earlier, since it was started.
	Dropped []string `json:"dropped,omitempty"`
	// Former has its former names, and when it got another one.
	Former map[string]time.Time `json:"former,omitempty"`
	// Disk is what is wrong with its data folder; nil: nothing.
	Disk *events.Problem `json:"disk,omitempty"`
	// Behind are the members that don't keep up with the logs that this one leads, each with the name of such a log.
	Behind map[string]string `json:"behind,omitempty"`
	// Holders says who has the copies of each stream. It is nil if the member's disk fails.
	Holders map[string]embed.Holders `json:"-"`
	// Reaches has the names of the members that it is connected to, and its own.
	Reaches []string `json:"-"`
	// InMajority has the members that count in the majority, also those that are down or no longer listed. Only their leader says it.
	InMajority []string `json:"-"`
}

// AskMembers returns the members that answer, sorted by name. It waits up to two seconds for those that are connected, and not at all
// for the others. Any connected process may call it.
func (b *Bus) AskMembers(ctx context.Context) ([]Member, error) {
	if !b.nc.IsConnected() {
		return nil, fmt.Errorf("ask the nodes: %w", ErrNotConnected)
	}
	var out []Member
	for _, r := range b.allReports(ctx, askHolders) {
		out = append(out, Member{
			Name: r.Name, Site: r.Site, Version: r.Version, Listed: r.Listed, Known: r.Known, Dropped: r.Dropped, Former: r.Former,
			Format: r.Format, Disk: r.Disk, Behind: r.Behind, Holders: r.Holders, Reaches: r.Reaches, InMajority: r.InMajority,
		})
	}
	return out, nil
}
