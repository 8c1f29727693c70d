package view

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ByCause lists the problems of dmonitor itself for people: each cause once, the urgent ones first. Programs read Itself, which has an entry
// for each node, check and notification.
func (s *Status) ByCause(now time.Time) []Finding {
	return findAll(now,
		s.findUnheard, s.troublesOnce, s.problemsOnce, s.awayOnce, s.findCuts, s.findCopies, s.blindOnce, s.findWaiting, s.failedOnce, s.findUnread,
		s.findMissingRecipients, s.findScheduler, s.findOverload, s.unfitOnce, s.findOldSecrets, s.findDifferences,
	)
}

// causes returns what the nodes report about themselves, unless a line of another kind says it.
func (s *Status) causes() []alike.Cause {
	var reports []alike.Report
	for _, p := range s.Problems {
		if !s.saidElsewhere(p) {
			reports = append(reports, alike.Report{Node: p.Node, Problem: p.Problem})
		}
	}
	return alike.Causes(reports)
}

// troublesOnce lists the troubles that no other line has. A lost majority names the members that don't answer, and what follows.
func (s *Status) troublesOnce(time.Time) (found []Finding) {
	causes := s.causes()
	if s.Trouble != "" {
		f := s.noMajority()
		if silent := s.silentMembers(); len(silent) > 0 {
			f.Text += "; no answer from " + alike.List(silent)
			f.Remedy += " on port 2929"
		}
		f.Text += alike.Consequences(causes)
		found = append(found, f)
	}
	for _, t := range s.Troubles {
		switch {
		case t.Kind == events.TroubleMajority && s.Trouble != "":
		case t.Kind == events.TroubleLink && len(s.Members.Links.Cuts) > 0:
		case t.Kind == events.TroubleBlind && len(s.Blind) > 0:
		case slices.ContainsFunc(causes, func(c alike.Cause) bool { return c.Repeats(t) }):
		default:
			t.Reason = troublecode.Reason(t)
			found = append(found, s.troubleFinding(t))
		}
	}
	return found
}

// silentMembers names the members that don't answer, unless the log of troubles or their cluster key says more.
func (s *Status) silentMembers() (names []string) {
	for _, r := range s.Members.Nodes {
		if !r.Up && r.Untrusted == "" && !s.hasTrouble(r.Node) {
			names = append(names, nameAndAddress(r.Node, r.Address))
		}
	}
	return names
}

func (s *Status) awayOnce(now time.Time) []Finding {
	silent := s.silentMembers()
	if s.Trouble == "" && len(silent) < 2 {
		return s.findAway(now)
	}
	untrusted := s.awayAmong(slices.DeleteFunc(slices.Clone(s.Members.Nodes), func(n Node) bool { return n.Untrusted == "" }))
	if s.Trouble != "" { // troublesOnce names them.
		return untrusted
	}
	return append(untrusted, Finding{What: "AWAY", Text: alike.List(silent) + " are in nodes.txt and do not answer", Remedy: awayRemedy})
}

func (s *Status) problemsOnce(time.Time) (found []Finding) {
	type sort struct {
		nodes, kind string
		urgent      bool
	}
	sortOf := func(c alike.Cause) sort { return sort{strings.Join(c.Nodes, ", "), c.Kind, c.Urgent} }
	causes := s.causes()
	if s.Trouble != "" { // troublesOnce has them.
		causes = slices.DeleteFunc(causes, alike.Cause.NeedsMajority)
	}
	for _, group := range alike.Groups(causes, sortOf) {
		nodes := sortOf(group[0]).nodes
		more := 0
		for i, c := range group {
			f := problemFinding(nodes, c.Problem)
			if slices.ContainsFunc(s.Troubles, c.Repeats) { // A trouble never waits for the morning, and this line stands for it.
				f.Later = false
			}
			if i >= mostAlike && f.Later {
				more++
				continue
			}
			found = append(found, f)
		}
		if more > 0 {
			found = append(found, Finding{What: strings.ToUpper(group[0].Kind), Text: fmt.Sprintf("%s  and %d more", nodes, more), Later: true})
		}
	}
	return found
}

// blindOnce lists the blind checks by their reason.
func (s *Status) blindOnce(time.Time) (found []Finding) {
	isOpen := slices.ContainsFunc(s.Troubles, func(t events.Trouble) bool { return t.Kind == events.TroubleBlind })
	more := s.MoreBlind
	for i, group := range alike.Groups(s.Blind, board.BlindCheck.Cause) {
		if i >= MostBlind {
			more += len(group)
			continue
		}
		var others []string
		for _, b := range group[1:] {
			others = append(others, b.String())
		}
		f := s.blindFinding(group[0])
		if isOpen { // These lines stand for the trouble.
			f.Remedy = cmp.Or(f.Remedy, group[0].Remedy())
		}
		f.Text += alike.SameFor(others)
		found = append(found, f)
	}
	if more > 0 {
		found = append(found, Finding{What: "BLIND", Text: fmt.Sprintf("and %d more", more)})
	}
	return found
}

// failedOnce lists the notifications that were not delivered, by the reason.
func (s *Status) failedOnce(now time.Time) (found []Finding) {
	for _, group := range alike.Groups(s.notSent(), func(d events.Delivery) string { return problem.Gist(d.Answer, d.Recipient) }) {
		latest := slices.MaxFunc(group, func(a, b events.Delivery) int { return a.Time.Compare(b.Time) })
		example := group[max(0, slices.IndexFunc(group, isAboutOutage))]
		f := failedFinding(example, now)
		f.Later = failedFinding(latest, now).Later
		if len(group) > 1 {
			var to, about []string
			for _, d := range group {
				to = append(to, d.Recipient)
				about = append(about, topicOf(d))
			}
			f.Text += fmt.Sprintf("; %d notifications failed like this, to %s, about %s", len(group), distinct(to), distinct(about))
		}
		found = append(found, f)
	}
	return found
}

func isAboutOutage(d events.Delivery) bool { return d.Trouble == "" && d.Bulletin == "" }

func distinct(names []string) string {
	return alike.List(slices.Compact(slices.Sorted(slices.Values(names))))
}

// unfitOnce lists the plugins that don't work, each reason with its nodes.
func (s *Status) unfitOnce(time.Time) (found []Finding) {
	type unfit struct{ node, plugin, why string }
	var all []unfit
	for _, n := range s.Nodes {
		for _, p := range n.Withheld {
			all = append(all, unfit{n.Node, p.Plugin, p.Why})
		}
	}
	for _, group := range alike.Groups(all, func(u unfit) string { return problem.Gist(u.why) }) {
		plugins := alike.Groups(group, func(u unfit) string { return u.plugin })
		nodesOf := func(some []unfit) string {
			var nodes []string
			for _, u := range some {
				nodes = append(nodes, u.node)
			}
			return strings.Join(nodes, ", ")
		}
		for _, same := range alike.Groups(plugins, nodesOf) {
			var others []string
			for _, other := range same[1:] {
				others = append(others, "check_"+other[0].plugin)
			}
			f := unfitFinding(nodesOf(same[0]), same[0][0].plugin, same[0][0].why)
			f.Text += alike.SameFor(others)
			found = append(found, f)
		}
	}
	return found
}
