package letter

import (
	"fmt"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// stillDown is the state of a check in a reminder.
const stillDown = "STILL DOWN"

// describeRemark describes a reminder, or that a check is flapping or has stopped to.
func (v *view) describeRemark(ev events.Outage, r events.Remark, o Options) {
	check := v.Test + " on " + v.Host
	why := strings.TrimSuffix(events.Cut(line(r.Reason), maxReason), ".")
	switch r.Kind {
	case events.Steady:
		v.State, v.InBrief = "STEADY", "up for "+lasted(ev.Time, r.Time, o.Now)
		v.Sentences = []string{fmt.Sprintf("%s is no longer flapping. It has been UP since %s: %s.", check, stamp(ev.Time), why)}
		return
	case events.Acknowledged:
		v.State, v.InBrief = stateAcknowledged, "by "+events.Cut(line(r.By), maxSubject/2)
		v.Sentences = []string{check + " " + v.downSince(ev)}
	case events.Flapping:
		often, _, _ := strings.Cut(why, ";")
		v.State, v.InBrief = stateFlapping, often
		v.Sentences = []string{fmt.Sprintf("%s is flapping: %s.", check, why), "It " + v.downSince(ev)}
		if !o.Closed.IsZero() && !o.Removed { // It still flaps: people must know that they aren't notified of its next outages.
			v.Sentences[1] = fmt.Sprintf("Its latest outage lasted from %s to %s.", stamp(ev.Opened), stamp(o.Closed))
			return
		}
	default:
		v.State, v.InBrief = stillDown, lasted(ev.Opened, r.Time, o.Now)
		v.Sentences = []string{
			fmt.Sprintf("%s has been DOWN for %s, since %s%s.", check, v.InBrief, stamp(ev.Opened), v.reportedBy(ev, events.Down)),
			"Reason for this " + o.message() + ": " + why + ".",
		}
	}
	if !o.Closed.IsZero() {
		v.State = "WAS DOWN"
		v.Sentences = []string{fmt.Sprintf("%s was DOWN from %s to %s.", check, stamp(ev.Opened), stamp(o.Closed)), v.howEnded(o)}
	}
}

// ackCommand returns the command that acknowledges an outage; empty for an odd name.
func ackCommand(ev events.Outage) string { return command("ack", ev) }

// command returns a command about an outage's check. People paste it into a shell, so there is none for an odd name.
func command(what string, ev events.Outage) string {
	if ev.Check.Validate() != nil {
		return ""
	}
	return "dmonitor " + what + " " + ev.Check.String()
}
