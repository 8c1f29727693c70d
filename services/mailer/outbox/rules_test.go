package outbox

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// ofTeam makes a name that of an alert with the label team.
func (w *world) ofTeam(name, team string) string {
	w.alert(name)
	w.alerts[check(name)].Labels = []events.AlertLabel{{Name: "team", Value: team}}
	return name
}

// teamDB gives the alerts of the team db to somebody, and all others to ann.
func (w *world) teamDB(to string) {
	rule := events.AlertRule{Labels: []events.LabelMatch{{Name: "team", Patterns: []string{"db"}}}, Recipients: []string{to}}
	w.edit(func(c *events.Contribution) {
		c.Inbound = []events.Inbound{{Name: "prometheus", Recipients: []string{ann}, Rules: []events.AlertRule{rule}, Edited: w.now}}
	})
}

// Whoever got the beginning gets the end, also from a mailer that has only read the log. The reminders go to the new recipient.
func TestRuleIsEditedWhileAlertIsOpen(t *testing.T) {
	w := newWorld(t, 1)
	w.teamDB(bob)
	w.flap(w.ofTeam("www/other-1", "web"), 1, minute)
	w.down(w.ofTeam(disk, "db"))
	w.wait(hour)
	w.teamDB(cat)
	w.a.kill()
	w.start("a", nil)
	w.wait(4 * hour)
	w.up(disk)
	w.wait(minute)
	w.want(ann, "DOWN www/other-1", "UP www/other-1")
	w.want(bob, "DOWN "+disk, "UP "+disk)
	w.want(cat, "STILL DOWN "+disk, "UP "+disk)
}

func TestSilenceByLabel(t *testing.T) {
	w := newWorld(t, 2)
	w.silence("*/*{team=db}", 0, hour)
	w.flap(www, 1, minute)
	w.flap(w.ofTeam("www/other-1", "web"), 1, minute)
	w.flap(w.ofTeam(disk, "db"), 1, 2*hour)
	w.want(ann, "DOWN "+www, "UP "+www, "DOWN www/other-1", "UP www/other-1", "1h0m0s STILL DOWN "+disk, "UP "+disk)
}

// The outbox has never heard of an alert that is a warning.
func TestSilenceByLabelCoversWarnings(t *testing.T) {
	w := newWorld(t, 1)
	w.silence("*/*{team=db}", 0, hour)
	for team, want := range map[string]bool{"db": true, "web": false} {
		_, covered := w.a.Covered(check(disk), &events.Alert{Labels: []events.AlertLabel{{Name: "team", Value: team}}}, w.now)
		w.expect(covered == want, "team %s: covered is %t", team, covered)
	}
}
