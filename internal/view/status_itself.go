package view

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// After waits, status reports a queued notification. After waitsLong, dmonitor is not OK because of it. Many mail servers delay the
	// first mails of a new sender for some minutes.
	waits, waitsLong = time.Minute, 5 * time.Minute
	// failedLately is how long dmonitor is not OK after a notification has failed.
	failedLately = time.Hour
	// MostBlind is how many lines list blind checks; the others are counted.
	MostBlind = 10

	// NoMajority doesn't claim that nothing can be stored: with four members or more, the copies of a log may be on those that are up.
	NoMajority = "there is no majority of the nodes (no quorum), or no leader yet: storing an outage or an acknowledgement can fail; " +
		"people are still notified of what two nodes agree on, after half a minute"

	// diskStoresNothing is what a single node says instead.
	diskStoresNothing = "the disk doesn't answer: storing an outage or an acknowledgement can fail; people are still notified, after half a minute"
	diskRemedy        = "is the disk under the data folder (DMONITOR_DATA) full, read-only or broken?"

	awayRemedy = "is dmonitor running there, and does it reach port 2929 of the others?"
)

// Finding is one problem of dmonitor itself.
type Finding struct {
	What   string `json:"what"` // the kind, in one or two words
	Text   string `json:"text"`
	Remedy string `json:"remedy,omitempty"`
	Later  bool   `json:"later"` // it can wait for the morning
}

// CheckItself lists the problems of dmonitor itself, the urgent ones first.
func (s *Status) CheckItself(now time.Time) {
	s.Itself = findAll(now,
		s.findUnheard, s.findTroubles, s.findProblems, s.findAway, s.findCuts, s.findCopies, s.findBlind, s.findWaiting, s.findFailed, s.findUnread,
		s.findMissingRecipients, s.findScheduler, s.findOverload, s.findUnfit, s.findOldSecrets, s.findDifferences,
	)
	s.Well = len(s.Itself) == 0 || s.Itself[0].Later
}

// findAll returns what all finders find, the urgent ones first.
func findAll(now time.Time, finders ...func(time.Time) []Finding) []Finding {
	all := []Finding{}
	for _, find := range finders {
		all = append(all, find(now)...)
	}
	slices.SortStableFunc(all, func(a, b Finding) int {
		if a.Later == b.Later {
			return 0
		}
		if a.Later {
			return 1
		}
		return -1
	})
	return all
}

func (s *Status) findTroubles(time.Time) (found []Finding) {
	if s.Trouble != "" {
		found = append(found, s.noMajority())
	}
	for _, t := range s.Troubles {
		found = append(found, s.troubleFinding(t))
	}
	return found
}

// countMembers counts the members of the bus that answer, and the others, including those that only nodes.txt lists.
func (v Nodes) countMembers() (up, away int) {
	for _, n := range v.Nodes {
		switch {
		case n.Member && n.Up:
			up++
		case n.Member || n.Address != "":
			away++
		}
	}
	return up, away
}

func (v Nodes) isLone() bool {
	up, away := v.countMembers()
	return up+away == 1
}

// mostAreUp reports whether more than half of the bus's members answer, and this node reaches them all.
func (v Nodes) mostAreUp() bool {
	up, away := v.countMembers()
	return up > away && len(v.Links.Hidden) == 0
}

// whyNoLeader returns what status says if the leader of a log doesn't answer.
func (v Nodes) whyNoLeader() string {
	switch {
	case v.isLone():
		return diskStoresNothing
	case len(v.Links.Hidden) > 0:
		return board.NoLeaderHere
	default:
		return NoMajority
	}
}

func (s *Status) noMajority() Finding {
	if s.Members.isLone() {
		return Finding{What: "TROUBLE", Text: s.Trouble, Remedy: diskRemedy}
	}
	return Finding{What: "TROUBLE", Text: s.Trouble, Remedy: "more than half of the nodes in nodes.txt have to run and reach each other"}
}

func (s *Status) troubleFinding(t events.Trouble) Finding {
	t = troublecode.ForPeople(t)
	text := t.Reason
	if began := Moment(t.Began); !troublecode.SaysSince(t, began) {
		text = fmt.Sprintf("%s, since %s: %s", t.TroubleKey, began, text)
	}
	if t.Kind == events.TroubleBlind && s.lacksOthers() {
		return Finding{What: "TROUBLE", Text: text, Remedy: board.JoinFirst}
	}
	return Finding{What: "TROUBLE", Text: text, Remedy: board.Remedy(t, bus.RoleOf(t.Node, s.Members.members))}
}

// hasTrouble reports whether the log of troubles has the absence of a node.
func (s *Status) hasTrouble(node string) bool {
	return slices.ContainsFunc(s.Troubles, func(t events.Trouble) bool { return t.Kind == events.TroubleNode && t.Node == node })
}

// nameAndAddress names a member. Its name may be unknown.
func nameAndAddress(name, address string) string {
	if name == "" {
		return address
	}
	return fmt.Sprintf("%s (%s)", name, address)
}

// findAway lists the members that don't answer. If the log of troubles has one's absence, it is listed only with a reason that the log
// doesn't know: another cluster key.
func (s *Status) findAway(time.Time) []Finding { return s.awayAmong(s.Members.Nodes) }

func (s *Status) awayAmong(members []Node) (found []Finding) {
	for _, r := range members {
		if r.Up || s.hasTrouble(r.Node) && r.Untrusted == "" {
			continue
		}
		who := nameAndAddress(r.Node, r.Address)
		f := Finding{What: "AWAY", Text: who + " is in nodes.txt and does not answer", Remedy: awayRemedy}
		if r.Untrusted != "" {
			f.Text, f.Remedy = who+" is in nodes.txt, but "+r.Untrusted, "copy the same cluster.key to every node"
		}
		found = append(found, f)
	}
	return found
}

// findCuts names the running nodes that can't reach each other. That is urgent once the operators were notified, or if this status lacks
// the answer of one of them.
func (s *Status) findCuts(time.Time) []Finding {
	links := s.Members.Links
	if len(links.Cuts) == 0 {
		return nil
	}
	key := events.TroubleKey{Kind: events.TroubleLink}
	f := Finding{What: "LINK", Text: links.Sentence(), Remedy: key.Remedy(events.RoleMember), Later: true}
	if i := slices.IndexFunc(s.Troubles, func(t events.Trouble) bool { return t.TroubleKey == key }); i >= 0 {
		f.Text += ", since " + Moment(s.Troubles[i].Began)
		f.Later = false
	}
	if len(links.Hidden) > 0 {
		f.Text += "; to see the problems of " + strings.Join(links.Hidden, ", ") + ", too, ask another node"
		f.Later = false
	}
	return []Finding{f}
}

func (s *Status) findBlind(time.Time) (found []Finding) {
	for i, b := range s.Blind {
		if i == MostBlind {
			found = append(found, Finding{What: "BLIND", Text: fmt.Sprintf("and %d more", len(s.Blind)-i+s.MoreBlind)})
			break
		}
		found = append(found, s.blindFinding(b))
	}
	return found
}

func (s *Status) blindFinding(b board.BlindCheck) Finding {
	needed := events.Count(b.Agree, events.Voter(events.NodesHaveSites(s.Nodes)))
	f := Finding{What: "BLIND", Text: fmt.Sprintf("%s  too few nodes can run this check: %d of %s%s", b.Check, b.Able, needed, b.Because()+b.Fails())}
	switch {
	case s.lacksOthers():
		f.Remedy = board.JoinFirst
	case len(b.Why) == 0 && b.Agree > 1:
		f.Remedy = events.TroubleKey{Kind: events.TroubleBlind}.Remedy(events.RoleUnknown)
	}
	return f
}

// lacksOthers reports whether a node hasn't joined the others in its nodes.txt.
func (s *Status) lacksOthers() bool {
	return slices.ContainsFunc(s.Problems, func(p NodeProblem) bool { return board.IsUnjoined(p.Problem) })
}

func (s *Status) findWaiting(now time.Time) (found []Finding) {
	if s.Waiting != nil && now.Sub(*s.Waiting) > waits {
		found = append(found, Finding{
			What: "WAITING", Later: now.Sub(*s.Waiting) <= waitsLong, Text: fmt.Sprintf("%s queued, the oldest for %s", events.Count(int(s.Pending), "notification"), events.Span(now.Sub(*s.Waiting))),
			Remedy: "the logs of the nodes have each service's replies, and `dmonitor notify --test` shows who can't be reached. " +
				"A call counts as queued until it is acknowledged or missed, and a storm's notifications during its pauses",
		})
	}
	return found
}

// notSent returns the notifications that were not delivered. One whose recipient was removed leaves nothing to repair.
func (s *Status) notSent() []events.Delivery {
	return slices.DeleteFunc(slices.Clone(s.Failed), func(d events.Delivery) bool { return s.madeUp[d.Notice] || delivery.ToRemoved(&d) })
}

func (s *Status) findFailed(now time.Time) (found []Finding) {
	for _, d := range s.notSent() {
		found = append(found, failedFinding(d, now))
	}
	return found
}

// findUnread says that failed notifications may be missing from the list. Without a majority, that needs no line of its own.
func (s *Status) findUnread(time.Time) []Finding {
	if s.unread == nil || s.Trouble != "" {
		return nil
	}
	return []Finding{{
		What: "TROUBLE", Text: "can't read whether the notifications of the last day were sent: " + s.unread.Error(),
		Remedy: "try again, or run dmonitor status on another node",
		Later:  s.AddingCopies, // Until it has its copies, a node reads over a busy line.
	}}
}

func failedFinding(d events.Delivery, now time.Time) Finding {
	what := topicOf(d)
	if isAboutOutage(d) {
		what = fmt.Sprintf("%s %s", d.Event, what)
	}
	return Finding{What: "NOT SENT", Text: fmt.Sprintf("%s to %s: %s", what, d.Recipient, d.Answer), Later: now.Sub(d.Time) > failedLately}
}

// topicOf returns what a notification was about.
func topicOf(d events.Delivery) string {
	switch {
	case d.Bulletin != "":
		return d.Bulletin
	case d.Trouble != "":
		return "problem " + d.Trouble
	default:
		return d.Check.String()
	}
}

func (s *Status) findMissingRecipients(time.Time) []Finding {
	switch {
	case s.Checks > 0 && s.Recipients == 0:
		return []Finding{{What: "UNTOLD", Text: "nobody is notified of outages", Remedy: "add a file named after a mail address to alert.d, or run: dmonitor notify --add ADDRESS", Later: true}}
	case s.Recipients > 0 && s.Operators == 0:
		return []Finding{{
			What: "UNTOLD", Text: "nobody is notified when dmonitor itself has problems, except of blind checks",
			Remedy: `write "operator: true" into a file of alert.d`, Later: true,
		}}
	}
	return nil
}

func (s *Status) findScheduler(time.Time) []Finding {
	if s.Scheduler != "" || s.Trouble != "" || s.QueueUnknown {
		return nil
	}
	return []Finding{{
		What: "JOBS", Text: "no node is the scheduler; each node schedules its own checks, so every check still runs",
		Remedy: `another node takes over within 10 s; if none does, the logs say why`, Later: true,
	}}
}

// findOverload lists the nodes with more checks than they can run.
func (s *Status) findOverload(time.Time) (found []Finding) {
	for _, o := range s.Overload {
		f := Finding{
			What: "OVERLOAD", Later: true, Remedy: "longer intervals, fewer checks or a larger machine; if DMONITOR_CONCURRENCY is set there, unset or raise it",
			Text: fmt.Sprintf("%s has more checks than it can run: it dropped the latest run of %d of its %s", o.Node, o.Dropped, events.Count(o.Checks, "check")),
		}
		if i := slices.IndexFunc(s.Problems, func(p NodeProblem) bool { return p.Node == o.Node && p.Kind == events.ProblemOverload }); i >= 0 {
			f.Text, f.Remedy = f.Text+"; it is "+s.Problems[i].Text, s.Problems[i].Remedy
		}
		found = append(found, f)
	}
	return found
}

// findUnfit lists the plugins that don't work on a node.
func (s *Status) findUnfit(time.Time) (found []Finding) {
	for _, n := range s.Nodes {
		for _, p := range n.Withheld {
			found = append(found, unfitFinding(n.Node, p.Plugin, p.Why))
		}
	}
	return found
}

func unfitFinding(nodes, plugin, why string) Finding {
	return Finding{What: "UNFIT", Text: fmt.Sprintf("%s  check_%s does not work there: %s", nodes, plugin, why), Later: true}
}

// findDifferences lists differences between the nodes' versions, nodes.txt and configuration.
func (s *Status) findDifferences(time.Time) (found []Finding) {
	if len(s.Members.Disagree) > 0 {
		found = append(found, Finding{
			What: "LISTS", Text: "nodes.txt differs on " + strings.Join(s.Members.Disagree, ", "),
			Remedy: "copy the same file to every node; to compare: dmonitor nodes", Later: true,
		})
	}
	versions := map[string][]string{}
	for _, r := range s.Members.Nodes {
		if r.Member || r.RunsChecks { // It has answered.
			versions[cmp.Or(r.Version, "?")] = append(versions[cmp.Or(r.Version, "?")], r.Node)
		}
	}
	oneIsTooOld := slices.ContainsFunc(s.Problems, func(p NodeProblem) bool { return p.Kind == problem.KindUpgrade && p.Urgent })
	if len(versions) > 1 && !oneIsTooOld {
		var who []string
		for _, v := range slices.Sorted(maps.Keys(versions)) {
			who = append(who, v+" on "+strings.Join(versions[v], ", "))
		}
		found = append(found, Finding{
			What: "VERSIONS", Text: "the nodes run different versions, which works: " + strings.Join(who, "; "), Remedy: "finish the upgrade, one node at a time", Later: true,
		})
	}
	for _, c := range s.Conflicts {
		found = append(found, Finding{
			What: "CONFLICT", Text: fmt.Sprintf("%s: %s and %s define it differently; the newer file, on %s, counts", c.Check, c.Used, c.Other, c.Used), Later: true,
			Remedy: "keep one of the files; to see the one in force: dmonitor checks " + c.Check.String(),
		})
	}
	return append(found, s.findFileConflicts()...)
}
