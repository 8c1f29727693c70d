package letter

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// writeTrouble writes the letter about a trouble of dmonitor itself. Letters about its later events reply to the first.
func writeTrouble(l Letter, n events.Notice, o Options) Letter {
	t := *n.Trouble
	l.Extra = append(l.Extra,
		Header{headerTrouble, line(t.TroubleKey.String())}, Header{headerEvent, line(string(t.Event))})
	if t.Event != events.Began || o.correction {
		l.InReplyTo = messageID(events.TroubleNoticeID(events.TroubleEventID(t.Trouble, 1), n.Recipient))
	}
	s := describeTrouble(t, o)
	s.Asides = slices.Concat(corrects(o), o.because(n), uncommitted(o), cutShort(o), instead(n), late(n, o))
	if r := events.Cut(line(t.Reason), maxReason); r != "" {
		s.Facts = append([]fact{{"Why", r}}, s.Facts...)
	}
	o.inZone(s.Sentences, s.Facts)
	o.inZone(s.Asides)
	if o.Uncommitted != "" && t.Kind != events.TroubleMajority { // That subject says it anyway.
		s.Title = strings.TrimSuffix(s.Title, ")") + ", " + o.notCommitted() + ")"
	}
	s.Title = events.Cut(s.Title, maxSubject)
	if o.Detail == Bare {
		return l.bare(s.Title, s.Title)
	}
	s.Page, s.Commands = overview(o.Page), []string{"dmonitor status", "dmonitor nodes"}
	s.Foot = fmt.Sprintf("dmonitor, about itself; problem %s, decided by %s", events.Cut(cleanName(t.Trouble), maxReason), events.Cut(cleanName(t.By), maxReason))
	if troublecode.Code(t.Code) == troublecode.Lone { // Its id begins with its kind.
		s.Foot = "dmonitor, about itself; decided by " + nodeName(t.By)
	}
	l.Subject, l.Text, l.HTML = s.Title, s.text(), s.html()
	return l
}

// describeTrouble says what is wrong, what that means and what to do.
func describeTrouble(t events.Trouble, o Options) sheet {
	var s sheet
	over := t.Event == events.Ended
	switch t.Kind {
	case events.TroubleBlind:
		s = describeBlind(t, over)
	case events.TroubleNode:
		s = describeNode(t, over)
	case events.TroubleMajority:
		s = describeMajority(t, over)
	case events.TroubleDisk:
		s = describeDisk(t, over)
	case events.TroubleCrashes:
		s = describeCrashes(t, over)
	case events.TroubleUpgrade:
		s = describeUpgrade(t, over)
	case events.TroubleOffline:
		s = describeOffline(t, over)
	case events.TroubleReach:
		s = describeReach(t, over)
	case events.TroubleCertificate:
		s = describeCertificate(t, over)
	case events.TroubleSender:
		s = describeSender(t, over)
	case events.TroubleLink:
		s = describeLink(t, over)
	case events.TroubleCopy:
		s = describeCopy(t, over)
	default:
		s.Title = "TROUBLE " + events.Cut(line(t.TroubleKey.String()), maxSubject/2) + " (dmonitor)"
		s.Sentences = []string{"A newer version of dmonitor reports a problem that this version does not know."}
	}
	s.tone = toneUp
	switch {
	case t.Event == events.Ended:
		s.Sentences = append(s.Sentences, fmt.Sprintf("The problem lasted %s, from %s.", lasted(t.Began, t.Time, o.Now), stamp(t.Began)))
	case !o.Closed.IsZero():
		s.Title = "OVER: " + s.Title
		s.Sentences = append(s.Sentences, fmt.Sprintf("The problem ended at %s, before this %s was sent.", stamp(o.Closed), o.message()))
	case t.Kind == events.TroubleDisk && !t.Urgent, t.Kind == events.TroubleCertificate:
		s.tone = toneWarn
	default:
		s.tone = toneDown
	}
	return s
}

func describeBlind(t events.Trouble, ended bool) sheet {
	if ended && troublecode.Code(t.Code) == troublecode.Covered {
		return sheet{
			Title: "SIGHT is back, except on silenced checks (dmonitor)",
			Sentences: []string{
				fmt.Sprintf("Since %s, only checks in a silence or maintenance are blind.", stamp(t.Time)),
				"You are notified again if they stay blind afterwards.",
			},
		}
	}
	if ended {
		return sheet{
			Title:     "SIGHT is back on all checks (dmonitor)",
			Sentences: []string{fmt.Sprintf("No check has been blind since %s: enough nodes can run each of them.", stamp(t.Time))},
		}
	}
	checks := fmt.Sprintf("%d %s", t.Total, events.Plural(t.Total, "check"))
	do := "start the nodes that are down, or repair what keeps them from running the check, such as a missing plugin; " +
		"if fewer nodes are enough, set agree in the check's file or DMONITOR_AGREE"
	if troublecode.OfBlind(t) == troublecode.Overload {
		do = "give the overloaded nodes less to do; " + t.Remedy(events.RoleUnknown)
	} else if troublecode.OfBlind(t) == troublecode.Mistake {
		do = t.Remedy(events.RoleUnknown)
	}
	s := sheet{
		Title:     fmt.Sprintf("BLIND on %s (dmonitor)", checks),
		Sentences: []string{fmt.Sprintf("%s %s been blind since %s: too few nodes can run %s.", checks, haveHas(t.Total), stamp(t.Began), itThem(t.Total))},
		Facts: []fact{
			{"Means", "dmonitor can't declare an outage of a blind check, and can't see that an open one has ended"},
			{"Do", do},
		},
		Heading: "Blind checks:",
	}
	if t.Event == events.Grew {
		s.Title = fmt.Sprintf("BLIND on %s now (dmonitor)", checks)
		s.Sentences[0] = fmt.Sprintf("%s %s blind now: too few nodes can run %s. The first has been blind since %s.", checks, isAre(t.Total), itThem(t.Total), stamp(t.Began))
	}
	for _, c := range t.Checks[:min(len(t.Checks), events.MaxBlindListed)] {
		why := fmt.Sprintf("%d can run it, %d needed: ", c.Able, c.Agree)
		if c.MistakeOn != "" {
			why = "a file has a mistake: "
		}
		s.Rows = append(s.Rows, []string{cleanName(c.Check.String()), why + events.Cut(line(c.Reason), maxReason)})
	}
	if more := t.Total - len(s.Rows); more > 0 {
		s.More = fmt.Sprintf("and %d more", more)
	}
	return s
}

func describeNode(t events.Trouble, ended bool) sheet {
	node := nodeName(t.Node)
	name := "Node " + node
	if t.Prober {
		name = "The remote prober " + node
	}
	switch {
	case ended && t.Retired: // It was removed, or has another name now: the reason says which.
		return sheet{
			Title:     fmt.Sprintf("NODE %s is not missed any more (dmonitor)", node),
			Sentences: []string{fmt.Sprintf("%s is no longer part of the cluster, as of %s.", name, stamp(t.Time))},
		}
	case ended:
		return sheet{
			Title:     fmt.Sprintf("NODE %s is back (dmonitor)", node),
			Sentences: []string{fmt.Sprintf("%s has been up again since %s.", name, stamp(t.Time))},
		}
	}
	s := sheet{
		Title:     fmt.Sprintf("NODE %s is gone (dmonitor)", node),
		Sentences: []string{fmt.Sprintf("%s has been down or unreachable since %s.", name, stamp(t.Began))},
	}
	if t.Prober {
		s.Facts = []fact{
			{"Means", "the other nodes keep running the checks; an outage that only this prober could confirm may go unnoticed"},
			{"Do", events.TroubleKey{Kind: events.TroubleNode, Node: node}.Remedy(events.RoleProber)},
		}
		return s
	}
	s.Facts = []fact{
		{"Means", "the other nodes keep running the checks; there is one node less to confirm an outage, and one less for the majority"},
		{"Do", fmt.Sprintf("check that %s is running, that dmonitor runs on it, and that the other nodes reach its port 2929; "+
			"if it is gone for good, remove it from nodes.txt on all nodes", node)},
	}
	return s
}

// describeLoneDisk is describeMajority for a single node. Its end doesn't say that the disk is OK, because it may still be almost full.
func describeLoneDisk(t events.Trouble, ended bool) sheet {
	node := nodeName(t.By)
	if ended {
		return sheet{
			Title:     fmt.Sprintf("DISK of node %s stores again (dmonitor)", node),
			Sentences: []string{fmt.Sprintf("Node %s has been able to store outages and notifications again since %s.", node, stamp(t.Time))},
		}
	}
	return storesNothing(node, t, fmt.Sprintf("the node keeps running checks; people are notified of an outage after %s; changes of the configuration wait",
		events.Span(events.UncommittedAfter)))
}

func storesNothing(node string, t events.Trouble, means string) sheet {
	return sheet{
		Title:     fmt.Sprintf("DISK of node %s stores nothing (dmonitor)", node),
		Sentences: []string{fmt.Sprintf("Node %s can't store outages and notifications. The problem began at %s.", node, stamp(t.Began))},
		Facts: []fact{
			{"Means", means},
			{"Do", fmt.Sprintf("look at the disk under the data folder (DMONITOR_DATA) on %s: is it full, read-only or broken (dmesg)? "+
				"dmonitor continues by itself once the disk works; if the disk is OK, restart dmonitor there", node)},
		},
	}
}

func describeMajority(t events.Trouble, ended bool) sheet {
	if troublecode.Code(t.Code) == troublecode.Lone {
		return describeLoneDisk(t, ended)
	}
	if ended {
		return sheet{
			Title:     "MAJORITY is back (dmonitor)",
			Sentences: []string{fmt.Sprintf("The nodes have had a majority again since %s, and commit events again.", stamp(t.Time))},
		}
	}
	return sheet{
		Title: "NO MAJORITY (dmonitor)",
		Sentences: []string{fmt.Sprintf("Node %s has had no majority since %s, so it can't commit anything: too few nodes reach each other, "+
			"or their disks fail.", nodeName(t.By), stamp(t.Began))},
		Facts: []fact{
			{"Means", fmt.Sprintf("the nodes keep running the checks; when they agree on an outage, people are notified after %s, perhaps twice; "+
				"changes of the configuration wait", events.Span(events.UncommittedAfter))},
			{"Do", "start the nodes that are down, repair the network between the nodes (port 2929), or free space on their disks; " +
				"if you have only two nodes, add a third one that only stores the history (dmonitor bus): it keeps the majority when one fails"},
		},
	}
}

func describeDisk(t events.Trouble, ended bool) sheet {
	node := nodeName(t.Node)
	switch {
	case ended:
		return sheet{
			Title:     fmt.Sprintf("DISK of node %s is OK again (dmonitor)", node),
			Sentences: []string{fmt.Sprintf("The disk of node %s has been OK again since %s.", node, stamp(t.Time))},
		}
	case t.Urgent:
		return storesNothing(node, t,
			"the node keeps running checks and notifying people, but doesn't count for the majority: if more nodes fail, nothing can be committed")
	default:
		return sheet{
			Title:     fmt.Sprintf("DISK of node %s is almost full (dmonitor)", node),
			Sentences: []string{fmt.Sprintf("The disk of node %s has been almost full since %s.", node, stamp(t.Began))},
			Facts: []fact{
				{"Means", "nothing is lost yet; once the disk is full, the node can't store outages and notifications"},
				{"Do", "free space under the data folder (DMONITOR_DATA), or give the node a larger disk"},
			},
		}
	}
}

func describeLink(t events.Trouble, ended bool) sheet {
	if ended {
		return sheet{
			Title:     "LINKS between the running nodes are OK again (dmonitor)",
			Sentences: []string{fmt.Sprintf("All nodes that are up reach each other, as of %s.", stamp(t.Time))},
		}
	}
	return sheet{
		Title:     "LINK: some nodes can't reach each other (dmonitor)",
		Sentences: []string{fmt.Sprintf("Some nodes are up, but have had no connection to each other since %s.", stamp(t.Began))},
		Facts: []fact{
			{"Means", "checks and notifications go on; if a node fails that still reaches both sides, the majority may be lost"},
			{"Do", t.Remedy(events.RoleUnknown)},
		},
	}
}

func describeUpgrade(t events.Trouble, ended bool) sheet {
	if ended {
		return sheet{
			Title:     "UPGRADE: no running node is too old any more (dmonitor)",
			Sentences: []string{fmt.Sprintf("All nodes that are up can work together, as of %s.", stamp(t.Time))},
		}
	}
	return sheet{
		Title:     "UPGRADE: a node is too old (dmonitor)",
		Sentences: []string{fmt.Sprintf("Nodes whose releases can't work together have been running side by side since %s.", stamp(t.Began))},
		Facts: []fact{
			{"Means", "an older node may ignore what is in your files, such as a check or a recipient"},
			{"Do", t.Remedy(events.RoleUnknown)},
		},
	}
}

func describeCopy(t events.Trouble, ended bool) sheet {
	if ended {
		return sheet{
			Title:     "COPIES on the running nodes are OK again (dmonitor)",
			Sentences: []string{fmt.Sprintf("No replica is behind on a node that is up and can store, as of %s.", stamp(t.Time))},
		}
	}
	return sheet{
		Title:     "COPY of the data stays behind (dmonitor)",
		Sentences: []string{fmt.Sprintf("A node has lacked some of what the other nodes have stored since %s.", stamp(t.Began))},
		Facts: []fact{
			{"Means", "checks and notifications go on; if another node fails, nothing may be committed until this replica has caught up"},
			{"Do", t.Remedy(events.RoleUnknown)},
		},
	}
}

func describeReach(t events.Trouble, ended bool) sheet {
	if ended {
		return sheet{
			Title:     "REACHABLE: all recipients can be notified again (dmonitor)",
			Sentences: []string{fmt.Sprintf("All recipients can be notified again since %s.", stamp(t.Time))},
		}
	}
	who := events.Count(len(t.Recipients), "recipient")
	if len(t.Recipients) == 1 {
		who = events.Cut(cleanName(t.Recipients[0]), maxSubject/2)
	}
	means := "they don't learn of outages; dmonitor notifies the person's next step instead, or the else in alert.d, or the operators"
	if slices.Contains(t.Recipients, events.EverybodyByMail) { // Other nodes may use another mail server, or reach it.
		who = "anybody by mail from some nodes"
		means = "if all nodes have this problem, as is likely with the settings in cluster.yaml, no more mail arrives, " +
			"and only other channels notify people; otherwise the other nodes send the mails"
	}
	s := sheet{
		Title:     fmt.Sprintf("CAN'T REACH %s (dmonitor)", who),
		Sentences: []string{fmt.Sprintf("dmonitor can't notify %s. The problem began at %s.", who, stamp(t.Began))},
		Facts: []fact{
			{"Means", means},
			{"Do", events.TroubleKey{Kind: events.TroubleReach}.Remedy(events.RoleUnknown)},
		},
	}
	if len(t.Recipients) > 1 {
		var all []string
		for _, r := range t.Recipients {
			all = append(all, cleanName(r))
		}
		s.Facts = append([]fact{{"Who", events.Cut(strings.Join(all, ", "), maxReason)}}, s.Facts...)
	}
	return s
}

func describeCertificate(t events.Trouble, ended bool) sheet {
	if ended {
		return sheet{
			Title:     "CERTIFICATES are OK again (dmonitor)",
			Sentences: []string{fmt.Sprintf("No certificate fails any more, as of %s.", stamp(t.Time))},
		}
	}
	return sheet{
		Title:     "CERTIFICATE can't be ordered or renewed (dmonitor)",
		Sentences: []string{fmt.Sprintf("dmonitor can't get a certificate for one of its own names. The problem began at %s.", stamp(t.Began))},
		Facts: []fact{
			{"Means", "checks and notifications go on; without a valid certificate, browsers refuse the pages under that name, and jobs can't report there"},
			{"Do", t.Remedy(events.RoleUnknown)},
		},
	}
}

func isAre(n int) string {
	if n == 1 {
		return "is"
	}
	return "are"
}

func haveHas(n int) string {
	if n == 1 {
		return "has"
	}
	return "have"
}

func itThem(n int) string {
	if n == 1 {
		return "it"
	}
	return "them"
}
