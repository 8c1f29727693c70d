package mailer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	config "github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// oldSourceWait is how long an old source must last before the operators are notified. It may be gone again at once: while somebody
// copies a folder anew, or because another node has the same files.
const oldSourceWait = 8 * time.Second

// notifyOfOldSources notifies the operators once of each old source. It is a bulletinSource.
func (m *Mailer) notifyOfOldSources(_ context.Context, now time.Time, c events.Catalog) (next time.Time, err error) {
	var errs []error
	for _, s := range c.Sources {
		if s.Kind != events.SourceOld {
			continue
		}
		if due := s.Since.Add(oldSourceWait); now.Before(due) {
			next = moment.Sooner(due, next)
			continue
		}
		for _, operator := range c.Operators() {
			errs = append(errs, m.putBulletin(oldSourceBulletin(s, m.config), operator))
		}
	}
	return next, errors.Join(errs...)
}

func oldSourceBulletin(s events.Source, dir string) events.Bulletin {
	return events.Bulletin{
		Key: fmt.Sprintf("source-%s-%d", s.Name, s.Since.Unix()), Kind: events.BulletinSource, Time: s.Since,
		Title: fmt.Sprintf("WARNING %s lacks configuration files; they stay in force as %s", s.By, s.Name),
		Text: fmt.Sprintf("The node %[1]s was replaced, or its configuration folder is missing or was emptied. It lacks files that it had before.\n\n"+
			"Nothing has stopped: these files stay in force as the source %[2]s. But nobody can edit them there.\n"+
			"dmonitor status names some of them.\n\n"+
			"To get the files back, run this as root on %[1]s:\n\n  %[3]s\n\n"+
			"Then %[2]s disappears by itself. If you don't need the files any more:\n\n  %[4]s\n",
			s.By, s.Name, config.RestoreCommand(s.Name, dir), config.DropCommand(s.Name)),
	}
}
