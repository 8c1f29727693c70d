package mailer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// notifyOfLists notifies the operators once of each list of hosts that waits. It is a bulletinSource.
func (m *Mailer) notifyOfLists(_ context.Context, _ time.Time, c events.Catalog) (next time.Time, err error) {
	var errs []error
	for _, l := range c.Lists {
		if l.Waits == nil {
			continue
		}
		b := listBulletin(l)
		for _, operator := range c.Operators() {
			errs = append(errs, m.putBulletin(b, operator))
		}
	}
	return time.Time{}, errors.Join(errs...)
}

func listBulletin(l events.GroupList) events.Bulletin {
	return events.Bulletin{
		Key: fmt.Sprintf("group-%s-%s-%d", l.Group, l.Node, l.Waits.Since.Unix()), Kind: events.BulletinGroup, Time: l.Waits.Since,
		Title: fmt.Sprintf("WARNING the list of the group %s lacks %d of %s", l.Group, l.Waits.Gone, events.Count(l.Waits.Of, "host")),
		Text: fmt.Sprintf("%s on the node %s %s.\n\n"+
			"If that is right, put the new list in force now:\n\n  dmonitor groups accept %s\n\n"+
			"If it is a mistake, correct the list before then. Otherwise these hosts are no longer monitored.\n",
			confdir.ListOf(l), l.Node, confdir.WhyWaits(l), l.Group),
	}
}
