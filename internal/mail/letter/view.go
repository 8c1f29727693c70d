package letter

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of what is shown of one event.
const (
	maxSubject     = 80
	maxRows        = 64 // nodes in the table
	maxNames       = 8  // names of witnesses in a sentence
	maxOutputLines = 12 // of one plugin
	maxOutput      = 1200
	maxNoteLines   = 40
	maxNote        = 4000
	maxReason      = 600
	maxFailure     = 400
	maxBecause     = 4 // different reasons to notify somebody of many outages
)

// States that need more than their name in places.
const (
	stateRemoved  = "REMOVED" // of a check that was removed while it was down
	statePaused   = "PAUSED"  // the same for people, if it was only paused
	stateFlapping = "FLAPPING"
)

// view is what both parts of a letter show. All text in it is clean.
type view struct {
	State      string // in capitals: DOWN, WAS DOWN, UP or REMOVED; of a remark STILL DOWN, FLAPPING or STEADY
	Test, Host string
	When       string // of an outage that has ended: " 02:10–03:05"
	Period     string // the same in the reader's zone, with its name
	Zone       string // the name of that zone, for Rows
	InBrief    string // how many nodes report it, or how long it was down
	Sentences  []string
	Wheres     []fact     // where it breaks
	Asides     []string   // what is odd about this letter, such as that it is late
	Facts      []fact     // why it happened, and the runbook
	Alert      *alertView // nil: nodes run the check
	Note       []string
	HostNote   []string
	Ack        string // the command that acknowledges the outage; empty: there is nothing to acknowledge
	AckPage    string // the address that does so for the recipient; empty: none
	AckAll     int    // for how many outages of the host that address is; 0: only for this one
	Close      string // the command that closes an alert which may never end by itself; empty: it is no such alert
	Page       string // the check's page; empty: none
	Commands   []string
	ShowSite   bool
	Rows       []row
	MoreRows   int    // nodes left out of Rows
	Evidence   []fact // what the decision rests on
	Foot       string
	removed    bool // the outage ended because the check was removed
	alone      bool // see Options.isAlone
}

type fact struct{ Name, Value string }

// row is one node's vote.
type row struct {
	Node, Site, Vote, Status, ResponseTime, At string
	Output                                     []string
}

func newView(n events.Notice, o Options) view {
	ev := n.Outage
	v := view{Test: cleanName(ev.Test), Host: cleanName(ev.Host), ShowSite: events.HaveSites(ev.Votes), removed: o.Removed, alone: o.isAlone(&ev)}
	v.Alert = newAlertView(&ev)
	if v.Alert != nil {
		v.Test = `"` + v.Alert.Title + `"`
	}
	switch {
	case n.Remark == nil && ev.Event == events.Opened && !o.Closed.IsZero() && !o.Removed:
		v.describeEnded(n, o)
	case n.Remark == nil:
		v.describeEvent(ev, o)
	default:
		v.describeRemark(ev, *n.Remark, o)
	}
	v.Sentences = append(v.Sentences, o.Host.describe(n, ev.Event.Ends() || !o.Closed.IsZero())...)
	v.Wheres = o.extent()
	if w := whereOf(&ev); w != nil {
		v.Wheres = append(v.Wheres, sayWhere(w.Text, "", !o.Closed.IsZero()))
	}
	if r := o.acknowledged; r != nil {
		v.Sentences = append(v.Sentences, "The outage was "+acknowledgement(r)+".")
		if why := events.Cut(line(r.Reason), maxReason); why != "" && o.Detail == Full {
			v.Facts = append(v.Facts, fact{"Comment", why})
		}
	} else if ev.Event == events.Opened && o.Closed.IsZero() {
		v.offerAnswer(n, o)
	}
	if o.Closed.IsZero() && isEndless(&ev) && o.mayAnswer(&ev) {
		v.Sentences = append(v.Sentences, endless(&ev))
		v.Close = closeCommand(&ev)
	}
	if o.Closed.IsZero() { // Otherwise it could say that the check is still down.
		v.Asides = o.because(n)
	}
	v.Asides = slices.Concat(corrects(o), v.Asides, uncommitted(o), cutShort(o), instead(n), late(n, o), o.stillDown())
	if o.Uncommitted != "" {
		v.InBrief += ", " + o.notCommitted()
	}
	reason := v.reason(ev)
	if reason != "" {
		v.Facts = append(v.Facts, fact{"Why", reason})
	}
	if w := o.Warned; ev.Event == events.Opened && !w.Since.IsZero() {
		why := "since " + cause.InZone(stamp(w.Since), o.zone())
		if output := firstLineOf(w.Output); output != "" && o.Detail == Full {
			why += " (" + output + ")"
		}
		v.Facts = append(v.Facts, fact{"Warning", why})
	}
	if r := events.Cut(line(n.Runbook), maxReason); r != "" {
		v.Facts = append(v.Facts, fact{"Runbook", r})
	}
	v.Note, v.HostNote = paragraph(ev.Note, maxNoteLines, maxNote), paragraph(n.HostNote, maxNoteLines, maxNote)
	if v.Alert == nil && !v.alone {
		v.Zone = ev.Time.In(o.zone()).Format("MST")
		v.Rows, v.MoreRows = rows(ev, reason, o.zone())
		v.Evidence = v.evidence(ev)
	}
	o.inZone(v.Sentences, v.Wheres, v.Evidence)
	o.inZone(v.Asides)
	v.Page = PageOf(o.Page, ev.Check)
	if why := command("why", ev); why != "" {
		v.Commands = append(v.Commands, why)
	}
	v.Commands = append(v.Commands, "dmonitor status")
	v.Foot = fmt.Sprintf("dmonitor, outage %s, decided by %s", cleanName(ev.Outage), cleanName(ev.By))
	if v.alone {
		v.Foot = "dmonitor, outage " + cleanName(ev.Outage)
	}
	return v
}

// reason returns why a check is down, in a node's words. After the end, such output explains nothing.
func (v *view) reason(ev events.Outage) string {
	switch {
	case ev.Event != events.Opened || v.Alert != nil:
		return ""
	case v.alone: // No table has the rest.
		return events.Cut(line(ev.Votes[0].Output), maxOutput)
	default:
		return firstOutput(ev)
	}
}

// describeEvent says what happened, when, and who reports it.
func (v *view) describeEvent(ev events.Outage, o Options) {
	check := v.Test + " on " + v.Host
	switch {
	case ev.Event == events.Closed:
		v.State = "UP"
		v.describeRecovery(ev, o)
		if caveat := caveatOf(&ev); caveat != "" {
			v.InBrief += caveat
			v.Sentences = append(v.Sentences, "The problem may still exist"+caveat+".")
		}
	case ev.Event == events.Removed && v.Alert != nil:
		v.State, v.InBrief = stateRemoved, events.Cut(unresolved(ev.Reason), maxSubject)
		v.describeUnresolved(ev)
	case ev.Paused:
		v.State, v.InBrief = statePaused, "was down for "+lasted(ev.Opened, ev.Time, o.Now)
		v.Sentences = []string{
			fmt.Sprintf("%s was paused while it was DOWN. It had been DOWN since %s.", check, stamp(ev.Opened)),
			"dmonitor has closed the outage, and doesn't run the check until somebody resumes it.",
		}
	case ev.Event == events.Removed:
		v.State, v.InBrief = stateRemoved, "was down for "+lasted(ev.Opened, ev.Time, o.Now)
		v.Sentences = []string{
			fmt.Sprintf("%s was removed from the configuration while it was DOWN. It had been DOWN since %s.", check, stamp(ev.Opened)),
			"No node checks it any more, so dmonitor has closed the outage and sends no more notifications about it.",
			"If it was removed by mistake, restore its file in hosts.d.",
		}
	case !o.Closed.IsZero():
		v.State = "WAS DOWN"
		v.Sentences = []string{fmt.Sprintf("%s was DOWN from %s to %s%s.", check, stamp(ev.Time), stamp(o.Closed), v.reportedBy(ev, events.Down)), v.howEnded(o)}
	default:
		v.State, v.InBrief = "DOWN", v.share(ev, events.Down)
		v.Sentences = []string{check + " " + v.downSince(ev)}
	}
}

// downSince is the part of a sentence that says since when a check has been down, and who reports it.
func (v *view) downSince(ev events.Outage) string {
	return fmt.Sprintf("has been DOWN since %s%s.", stamp(ev.Opened), v.reportedBy(ev, events.Down))
}

// howEnded says how an outage ended that was over before this mail was sent.
func (v *view) howEnded(o Options) string {
	if o.Removed {
		v.InBrief = "removed"
		if v.Alert != nil {
			return "The alert has ended: " + unresolved(o.whyRemoved) + "."
		}
		if o.paused {
			v.InBrief = "paused"
			return "The outage ended because the check was paused."
		}
		if o.whyRemoved == "" { // Its end is in another message.
			v.InBrief = "removed or paused"
			return "The outage ended because the check was removed or paused."
		}
		return "The outage ended because the check was removed from the configuration."
	}
	v.InBrief = "up again"
	return "It is UP again" + o.caveat + "."
}

// describeRecovery says for how long the check was down, and what isn't known of that.
func (v *view) describeRecovery(ev events.Outage, o Options) {
	down := lasted(ev.Opened, ev.Time, o.Now)
	by := ""
	if len(ev.Witnesses(events.Up)) > 0 {
		by = v.reportedBy(ev, events.Up)
	}
	if ev.Gap == nil || down == unknownTime {
		v.InBrief = downFor(down)
		v.Sentences = []string{
			fmt.Sprintf("%s on %s has been UP again since %s%s.", v.Test, v.Host, stamp(ev.Time), by),
			fmt.Sprintf("It was DOWN for %s, from %s.", down, stamp(ev.Opened)),
		}
		return
	}
	most := atMost(ev.Time.Sub(ev.Opened))
	bounds := "at most " + most
	if least := ev.Gap.From.Sub(ev.Opened); least >= time.Second {
		bounds = "at least " + events.Span(least) + " and " + bounds
	}
	v.InBrief = "down at most " + most
	v.Sentences = []string{
		fmt.Sprintf("%s on %s is UP again, as of %s%s.", v.Test, v.Host, stamp(ev.Time), by),
		fmt.Sprintf("It was DOWN from %s, for %s.", stamp(ev.Opened), bounds),
		fmt.Sprintf("dmonitor did not run from %s to %s, so this %s may come up to %s late.",
			stamp(ev.Gap.From), stamp(ev.Gap.To), o.message(), atMost(ev.Time.Sub(ev.Gap.From))),
	}
}

// atMost returns a duration for a sentence that names an upper limit.
func atMost(d time.Duration) string { return events.Span(max(d, time.Second)) }

// nodeName cleans the name of a node or a site and bounds it.
func nodeName(s string) string { return events.Cut(cleanName(s), events.MaxNodeLen) }

// cleanName cleans a name and takes the spaces out of it. A valid name passes unchanged.
func cleanName(s string) string { return strings.ReplaceAll(line(s), " ", "_") }

// late says how late the letter is and why, if it is.
func late(n events.Notice, o Options) []string {
	if !IsLate(n, o.Now) {
		return nil
	}
	return []string{lateBy("event", n, o), "Reason for the delay: " + whyLate(n, o) + "."}
}

// because says why somebody is notified who isn't always notified at once.
func (o Options) because(all ...events.Notice) (out []string) {
	sameReason := func(a, b events.Notice) bool { return a.Because == b.Because }
	for _, n := range slices.CompactFunc(slices.Clone(all), sameReason) { // A storm has thousands.
		if s := events.Cut(line(o.becauseInZone(&n)), maxReason); s != "" && !slices.Contains(out, s) && len(out) < maxBecause {
			out = append(out, s)
		}
	}
	return out
}

// instead says why somebody gets what was meant for another.
func instead(all ...events.Notice) (out []string) {
	for _, n := range all {
		if n.Instead == "" {
			continue
		}
		if s := fmt.Sprintf("%s can't be reached, so this goes to you.", events.Cut(cleanName(n.Instead), maxReason)); !slices.Contains(out, s) {
			out = append(out, s)
		}
	}
	return out
}

func lateBy(what string, n events.Notice, o Options) string {
	due := Due(n)
	if due.After(Decided(n)) {
		what = "notification was due"
	} else {
		what += " was"
	}
	return fmt.Sprintf("This %s is %s late: the %s at %s, the %s was sent at %s.",
		o.message(), events.Span(o.Now.Sub(due)), what, stamp(due), o.message(), stamp(o.Now))
}

func whyLate(n events.Notice, o Options) string {
	queued := n.Created.Sub(Due(n))
	awaited := "a majority"
	if o.Lone {
		awaited = "the disk"
	}
	switch failure := events.Cut(line(o.Failure), maxFailure); {
	case o.Uncommitted != "":
		return "it waited for " + awaited + ", and then for the " + o.server()
	case failure != "":
		return fmt.Sprintf("attempt %d failed: %s", max(o.Attempt-1, 1), strings.TrimRight(failure, "."))
	case o.Attempt > 1:
		return fmt.Sprintf("attempt %d failed; the log of the node that made it says why", o.Attempt-1)
	case queued > LateAfter:
		return fmt.Sprintf("it was queued %s after the event, because dmonitor had a backlog or wasn't working", events.Span(queued))
	case n.Waited != nil:
		return "it waited to be sent together with others, because many were coming"
	default:
		return "it waited in the queue, because no mailer was running or all were busy"
	}
}

// subject says what, where and who reports it in at most maxSubject bytes.
func (v *view) subject() string {
	if v.Alert != nil {
		return fmt.Sprintf("%s %s on %s%s (%s)", v.State, brief(v.Alert.Title), shorten(v.Host, maxSubject/2), v.When, events.Cut(v.InBrief, maxSubject))
	}
	s := fmt.Sprintf("%s %s on %s%s (%s)", v.State, v.Test, v.Host, v.When, v.InBrief)
	over := len(s) - maxSubject
	if over <= 0 {
		return s
	}
	// The host is shortened first, down to a length by which it can be recognised; then the test.
	const least = 30
	host := shorten(v.Host, max(len(v.Host)-over, least))
	over -= len(v.Host) - len(host)
	test := v.Test
	if over > 0 {
		test = shorten(test, max(len(test)-over, 3))
	}
	return events.Cut(fmt.Sprintf("%s %s on %s%s (%s)", v.State, test, host, v.When, v.InBrief), maxSubject)
}
