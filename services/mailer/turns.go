package mailer

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// mostDown is how many outages a reminder lists; the others are counted.
const mostDown = 20

// remindOfTurns queues the reminders of turns on call that are due. It is a bulletinSource.
func (m *Mailer) remindOfTurns(ctx context.Context, now time.Time, c events.Catalog) (next time.Time, err error) {
	due, next := oncall.Reminders(c, now)
	if len(due) == 0 {
		return next, nil
	}
	down := "\nWhat is down now can't be read.\n" // A reminder without it is better than none.
	if outages, err := m.bus.OpenOutages(ctx); err == nil {
		var open []string
		for check, o := range outages {
			switch _, configured := c.Checks[check]; {
			case configured:
				open = append(open, check.String())
			case o.Alert != nil:
				open = append(open, check.Host+": "+strings.Join(strings.Fields(o.Alert.TitleOr(check.Test)), " "))
			}
		}
		down = "\n" + listDown(open)
	}
	for _, r := range due {
		b := events.Bulletin{Key: r.Key, Kind: events.BulletinTurn, Title: r.Title, Text: r.Text + m.suggestDrill(ctx, c, r.Person, now) + down, Time: r.Due}
		m.input(outbox.Bulletin{Bulletin: b, To: r.Recipient, Due: r.Due})
	}
	return next, nil
}

// suggestDrill returns the paragraph that asks a person for a drill; empty if she needs none, can't do one, or her record can't be read.
func (m *Mailer) suggestDrill(ctx context.Context, c events.Catalog, person string, now time.Time) string {
	if _, err := drill.Plan(c, person); err != nil {
		return ""
	}
	record, err := m.drills.store.Nearest(ctx, person)
	advice := drill.ProofOf(c, person, record, now).Advice()
	if err != nil || advice == "" {
		return ""
	}
	text := "\n" + advice + "\nWill your steps wake you? Start a drill before your turn:\n\n"
	if page := m.letterOptions().Page; page != "" && m.ring() != nil {
		text += "  " + strings.TrimSuffix(page, "/") + "/me#drill\n"
	}
	return text + "  " + drill.StartCommand(person) + "\n"
}

func listDown(open []string) string {
	if len(open) == 0 {
		return "Down now: nothing\n"
	}
	slices.Sort(open)
	if more := len(open) - mostDown; more > 0 {
		open = append(open[:mostDown], fmt.Sprintf("and %d more", more))
	}
	return "Down now:\n\n  " + strings.Join(open, "\n  ") + "\n"
}
