package view

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// After waits, status reports a queued notification. After waitsLong, dmonitor is not OK because of it. Many mail servers delay the
	// first mails of a new sender for some minutes.
	waits, waitsLong = time.Minute, 5 * time.Minute
	// failedLately is how long dmonitor is not OK after a notification has failed.
	failedLately = time.Hour
	// MostBlind is how many blind checks are listed; the others are counted.
	MostBlind = 10

	// NoMajority doesn't claim that nothing can be stored: with four members or more, the copies of a log may be on those that are up.
	NoMajority = "there is no majority of the nodes, or none yet: storing an outage or an acknowledgement can fail; " +
		"people are still notified of what two nodes agree on, after half a minute"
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
	s.Itself = []Finding{}
	for _, find := range []func(time.Time) []Finding{
		s.findUnheard, s.findTroubles, s.findProblems, s.findAway, s.findCopies, s.findBlind, s.findNotices,
		s.findMissingRecipients, s.findScheduler, s.findUnfit, s.findOldSecrets, s.findDifferences,
	} {
		s.Itself = append(s.Itself, find(now)...)
	}
	slices.SortStableFunc(s.Itself, func(a, b Finding) int {
		if a.Later == b.Later {
			return 0
		}
		if a.Later {
			return 1
		}
		return -1
	})
	s.Well = len(s.Itself) == 0 || s.Itself[0].Later
}

func (s *Status) findTroubles(time.Time) (found []Finding) {
	if s.Trouble != "" {
		found = append(found, Finding{What: "TROUBLE", Text: s.Trouble, Remedy: "more than half of the nodes in nodes.txt have to run and reach each other"})
	}
	for _, t := range s.Troubles {
		text := t.Reason
		if about := t.TroubleKey.String(); !strings.HasPrefix(text, about+" ") || !strings.Contains(text, Moment(t.Began)) {
			text = fmt.Sprintf("%s, since %s: %s", about, Moment(t.Began), text)
		}
		found = append(found, Finding{What: "TROUBLE", Text: text, Remedy: t.Remedy(bus.RoleOf(t.Node, s.Members.members))})
	}
	return found
}

// findAway lists the members that don't answer. If the log of troubles has one's absence, it is listed only with a reason that the log
// doesn't know: another cluster key.
func (s *Status) findAway(time.Time) (found []Finding) {
	for _, r := range s.Members.Nodes {
		missed := slices.ContainsFunc(s.Troubles, func(t events.Trouble) bool { return t.Kind == events.TroubleNode && t.Node == r.Node })
		if r.Up || missed && r.Untrusted == "" {
			continue
		}
		who := r.Address
		if r.Node != "" {
			who = fmt.Sprintf("%s (%s)", r.Node, r.Address)
		}
		f := Finding{
			What: "AWAY", Text: who + " is in nodes.txt and does not answer",
			Remedy: "is dmonitor running there, and does it reach port 2929 of the others?",
		}
		if r.Untrusted != "" {
			f.Text, f.Remedy = who+" is in nodes.txt, but "+r.Untrusted, "copy the same cluster.key to every node"
		}
		found = append(found, f)
	}
	return found
}

func (s *Status) findBlind(time.Time) (found []Finding) {
	for i, b := range s.Blind {
		if i == MostBlind {
			found = append(found, Finding{What: "BLIND", Text: fmt.Sprintf("and %d more", len(s.Blind)-i+s.MoreBlind)})
			break
		}
		needed := events.Count(b.Agree, events.Voter(events.NodesHaveSites(s.Nodes)))
		f := Finding{What: "BLIND", Text: fmt.Sprintf("%s  too few nodes can run this check: %d of %s%s", b.Check, b.Able, needed, because(b.Why))}
		if len(b.Why) == 0 && b.Agree > 1 {
			f.Remedy = "add a node, or set DMONITOR_AGREE=1 to trust a single node"
		}
		found = append(found, f)
	}
	return found
}

// findNotices lists the notifications that were not delivered. One whose recipient was removed leaves nothing to repair.
func (s *Status) findNotices(now time.Time) (found []Finding) {
	if s.Waiting != nil && now.Sub(*s.Waiting) > waits {
		found = append(found, Finding{
			What: "WAITING", Later: now.Sub(*s.Waiting) <= waitsLong, Text: fmt.Sprintf("%s queued, the oldest for %s", events.Count(int(s.Pending), "notification"), events.Span(now.Sub(*s.Waiting))),
			Remedy: "the logs of the nodes have the mail server's replies; check smtp_url in cluster.yaml, or DMONITOR_SMTP_URL. " +
				"A call counts as queued until it is acknowledged or missed, and a storm's notifications during its pauses",
		})
	}
	for _, f := range s.Failed {
		if s.madeUp[f.Notice] || delivery.ToRemoved(&f) {
			continue
		}
		what := fmt.Sprintf("%s %s", f.Event, f.Check)
		if f.Trouble != "" {
			what = "problem " + f.Trouble
		}
		if f.Bulletin != "" {
			what = f.Bulletin
		}
		found = append(found, Finding{
			What: "NOT SENT", Text: fmt.Sprintf("%s to %s: %s", what, f.Recipient, f.Answer), Later: now.Sub(f.Time) > failedLately,
		})
	}
	return found
}

func (s *Status) findMissingRecipients(time.Time) []Finding {
	switch {
	case s.Checks > 0 && s.Recipients == 0:
		return []Finding{{What: "UNTOLD", Text: "nobody is notified of outages", Remedy: "add a file named after a mail address to alert.d", Later: true}}
	case s.Recipients > 0 && s.Operators == 0:
		return []Finding{{
			What: "UNTOLD", Text: "nobody is notified when dmonitor itself has problems",
			Remedy: `write "operator: true" into a file of alert.d`, Later: true,
		}}
	}
	return nil
}

func (s *Status) findScheduler(time.Time) []Finding {
	if s.Scheduler != "" || s.Trouble != "" {
		return nil
	}
	return []Finding{{
		What: "JOBS", Text: "no node is the scheduler; each node schedules its own checks, so every check still runs",
		Remedy: `another node takes over within 10 s; if none does, the logs say why`, Later: true,
	}}
}

// findUnfit lists plugins that don't work on a node, and nodes with more checks than they can run.
func (s *Status) findUnfit(time.Time) (found []Finding) {
	for _, o := range s.Overload {
		f := Finding{
			What: "OVERLOAD", Later: true, Remedy: "a higher DMONITOR_CONCURRENCY there, longer intervals or fewer checks",
			Text: fmt.Sprintf("%s has more checks than it can run: it dropped the latest run of %d of its %s", o.Node, o.Dropped, events.Count(o.Checks, "check")),
		}
		if i := slices.IndexFunc(s.Problems, func(p NodeProblem) bool { return p.Node == o.Node && p.Kind == events.ProblemOverload }); i >= 0 {
			f.Text, f.Remedy = f.Text+"; it is "+s.Problems[i].Text, s.Problems[i].Remedy
		}
		found = append(found, f)
	}
	for _, n := range s.Nodes {
		for _, p := range n.Withheld {
			found = append(found, Finding{What: "UNFIT", Text: fmt.Sprintf("%s  check_%s does not work there: %s", n.Node, p.Plugin, p.Why), Later: true})
		}
	}
	return found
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
		if r.Up {
			versions[cmp.Or(r.Version, "?")] = append(versions[cmp.Or(r.Version, "?")], r.Node)
		}
	}
	if len(versions) > 1 {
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

// because joins sentences such as "fra is down", which begin with a node. Nodes with the same reason share it: "fra, nyc are down".
func because(why []string) string {
	if len(why) == 0 {
		return ""
	}
	var reasons []string
	nodes := map[string][]string{}
	for _, sentence := range why {
		node, reason, _ := strings.Cut(sentence, " ")
		if nodes[reason] == nil {
			reasons = append(reasons, reason)
		}
		nodes[reason] = append(nodes[reason], node)
	}
	for i, reason := range reasons {
		who := nodes[reason]
		if len(who) > 1 {
			reason = inPlural(reason)
		}
		reasons[i] = strings.Join(who, ", ") + " " + reason
	}
	return ": " + strings.Join(reasons, "; ")
}

// inPlural adapts a reason of board.BlindCheck to several nodes.
func inPlural(reason string) string {
	verb, rest, _ := strings.Cut(reason, " ")
	if many, ok := map[string]string{"is": "are", "has": "have", "reports": "report"}[verb]; ok {
		verb = many
	}
	return verb + " " + strings.Replace(rest, " it can run", " they can run", 1)
}
