package round_test

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// commands are the inputs of scripts. testdata/README.md explains them.
var commands = map[string]func(*script, []string){
	"check":    (*script).defineCheck,
	"remove":   (*script).removeCheck,
	"node":     (*script).nodeCommand,
	"gone":     func(s *script, w []string) { s.apply(round.NodeGone{Node: w[0]}) },
	"retired":  (*script).retired,
	"result":   func(s *script, w []string) { s.result(w, "") },
	"answer":   (*script).answer,
	"again":    (*script).again,
	"arrives":  (*script).arrives,
	"commit":   (*script).commit,
	"other":    (*script).other,
	"fail":     (*script).fail,
	"retry":    func(s *script, _ []string) { s.apply(round.Retry{}) },
	"conflict": (*script).conflict,
	"forget":   (*script).forget,
	"lose":     (*script).lose,
	"told":     (*script).deliver,
	"remember": (*script).remember,
	"slept":    (*script).slept,
	"partial":  (*script).partial,
	"restart":  (*script).restart,
	"off":      (*script).switchOff,
	"show":     (*script).show,
	"wait":     func(*script, []string) {},
}

func (s *script) name(word string) events.Check {
	c, err := events.ParseCheck(word)
	s.check(err)
	return c
}

func (s *script) defineCheck(w []string) {
	c := s.name(w[0])
	o := s.options(w[1:], "interval", "timeout", "agree", "nodes", "sites", "plugin", "group", "fallback")
	d := events.Definition{
		Check: c, Plugin: c.Test, Timeout: events.Millis(events.DefaultTimeout),
		Interval: events.Millis(events.DefaultInterval), Agree: events.DefaultAgree,
	}
	for key, value := range o {
		var err error
		switch key {
		case "interval", "timeout":
			var span time.Duration
			span, err = time.ParseDuration(value)
			if key == "interval" {
				d.Interval = events.Millis(span)
			} else {
				d.Timeout = events.Millis(span)
			}
		case "agree":
			d.Agree, err = strconv.Atoi(value)
		case "sites":
			d.Sites, err = strconv.Atoi(value)
		case "nodes":
			d.Nodes = strings.Split(value, ",")
		case "fallback":
			d.Fallback = strings.Split(value, ",")
		case "group":
			d.Group = value
		case "plugin":
			d.Plugin = value
		}
		s.check(err)
	}
	s.check(d.Validate())
	s.defs[c] = d
	s.apply(round.CatalogChanged{Checks: events.Catalog{Checks: s.defs}.Sorted()})
}

// switchOff removes a check because its file on fra says "off: true".
func (s *script) switchOff(w []string) {
	c := s.name(w[0])
	delete(s.defs, c)
	s.apply(round.CatalogChanged{Checks: events.Catalog{Checks: s.defs}.Sorted(), Off: map[events.Check]string{c: "fra"}})
}

func (s *script) removeCheck(w []string) {
	delete(s.defs, s.name(w[0]))
	s.apply(round.CatalogChanged{Checks: events.Catalog{Checks: s.defs}.Sorted()})
}

func (s *script) nodeCommand(w []string) {
	o := s.options(w[1:], "site", "plugins")
	p := events.Presence{Node: w[0], Site: w[0], Plugins: []string{"ssh", "ping"}}
	if o["site"] != "" {
		p.Site = o["site"]
	}
	if o["plugins"] != "" {
		p.Plugins = strings.Split(strings.TrimPrefix(o["plugins"], "none"), ",")
	}
	s.apply(round.NodePresent{Presence: &p})
}

var nas = netip.MustParseAddr("192.168.7.20")

// privateRuns are runs of an included plugin whose host has a private address.
var privateRuns = map[string]events.Result{
	"reached": {Status: events.OK, Probe: &events.Probe{Address: nas}},
	"refused": {Status: events.Fail, Probe: &events.Probe{Address: nas, Failed: events.PhaseConnect, Fault: events.FaultRefused}},
	"silent":  {Status: events.Timeout, Probe: &events.Probe{Address: nas, Failed: events.PhaseConnect, Fault: events.FaultTimeout}},
}

// result: NODE[@SITE] CHECK STATUS ["OUTPUT"]. The id consists of node and time.
func (s *script) result(w []string, confirms string) {
	node, site, _ := strings.Cut(w[0], "@")
	if site == "" {
		site = node
	}
	r := &events.Result{ID: node + "@" + s.clock(), Node: node, Site: site, Check: s.name(w[1]), Status: events.Status(w[2]), Confirms: confirms}
	if confirms != "" {
		r.ID = events.ConfirmedID(confirms, node)
	}
	if run, ok := privateRuns[w[2]]; ok {
		r.Status = run.Status
		r.Probe = run.Probe
	}
	if len(w) > 3 {
		r.Output = w[3]
	}
	s.check(r.Validate())
	s.last[node+" "+w[1]] = round.History{Result: r, Time: s.now}
	s.apply(round.Arrived{Result: r})
}

func (s *script) answer(w []string) {
	id := s.asked[s.name(w[1])]
	if id == "" {
		s.t.Fatalf("%q: nobody was asked", s.line)
	}
	s.result(w, id)
}

func (s *script) again(w []string) {
	s.apply(round.Arrived{Result: s.last[w[0]+" "+w[1]].Result})
}

// arrives: RESULT CHECK; a result that was already in an event arrives at last.
func (s *script) arrives(w []string) {
	c := s.name(w[1])
	for _, event := range s.all {
		for _, v := range event.Outage.Votes {
			if v.Result == w[0] {
				s.apply(round.Arrived{Result: &events.Result{ID: v.Result, Node: v.Node, Site: v.Site, Check: c, Status: v.Status}})
				return
			}
		}
	}
	s.t.Fatalf("%q: no event has such a result", s.line)
}

func (s *script) store(o *events.Outage) round.Committed {
	s.seq++
	s.log[o.Check] = round.Committed{Outage: o, Seq: s.seq}
	s.all = append(s.all, s.log[o.Check])
	return s.log[o.Check]
}

func (s *script) proposal(w []string) round.Decision {
	d, ok := s.proposed[s.name(w[0])]
	if !ok {
		s.t.Fatalf("%q: nothing was proposed", s.line)
	}
	return d
}

func (s *script) commit(w []string) {
	d := s.proposal(w)
	if have := s.log[d.Check].Seq; have != d.Last {
		s.t.Fatalf("%q: the log would refuse: proposed after event %d, the last one is %d", s.line, d.Last, have)
	}
	s.apply(s.store(d.Outage))
}

// other: CHECK opened|closed|removed NODE STATUS ...; the log accepts another arbiter's event. This arbiter doesn't get it yet.
func (s *script) other(w []string) {
	c, event := s.name(w[0]), events.Event(w[1])
	o := &events.Outage{
		Check: c, Event: event, Time: s.now, Opened: s.now, Agree: cmp.Or(s.defs[c].Agree, events.DefaultAgree), By: "other",
		Round: "other@" + s.clock(), Reason: "another arbiter decided",
	}
	if len(w) > 2 { // The first result begins the round.
		o.Round = w[2] + "@" + s.clock()
	}
	o.Outage = events.OutageID(c, o.Round)
	if old := s.log[c].Outage; event.Ends() && old != nil {
		o.Outage, o.Opened, o.Agree = old.Outage, old.Opened, old.Agree
	}
	if event == events.Removed {
		o.Round = ""
	}
	o.ID = events.EventID(o.Outage, event)
	for i := 2; i+1 < len(w); i += 2 {
		status := events.Status(w[i+1])
		o.Votes = append(o.Votes, events.NodeVote{
			Node: w[i], Site: w[i], Vote: status.Vote(), Status: status, Time: s.now, Result: w[i] + "@" + s.clock(),
		})
	}
	s.check(o.Validate())
	s.store(o)
}

func (s *script) fail(w []string) {
	d := s.proposal(w)
	s.apply(round.ProposalFailed{Check: d.Check, ID: d.Outage.ID})
}

// conflict does what package arbiter does when the log refuses an event: it passes on the event in the log, and then the
// failure.
func (s *script) conflict(w []string) {
	d := s.proposal(w)
	if s.log[d.Check].Seq == d.Last {
		s.t.Fatalf("%q: the log would take it", s.line)
	}
	s.apply(s.log[d.Check])
	s.apply(round.ProposalFailed{Check: d.Check, ID: d.Outage.ID})
}

// retired: NODE MOMENT; somebody had the node forgotten at that moment.
func (s *script) retired(w []string) {
	at, _ := time.ParseDuration(w[1])
	s.apply(round.Forgotten{Node: w[0], At: start.Add(at)})
}

// forget: CHECK; the log drops all events of the check, because they are too old. It then refuses a proposal that is being
// written.
func (s *script) forget(w []string) {
	c := s.name(w[0])
	delete(s.log, c)
	if d, ok := s.proposed[c]; ok && d.Last > 0 {
		s.apply(round.Rewound{Outage: &events.Outage{Check: c}, From: d.Last})
		s.apply(round.ProposalFailed{Check: c, ID: d.Outage.ID})
	}
}

// lose: CHECK SEQUENCE; that event is the check's last one in the log again (0: none), and the arbiter reads the log.
func (s *script) lose(w []string) {
	c := s.name(w[0])
	seq, err := strconv.Atoi(w[1])
	s.check(err)
	delete(s.log, c)
	last := round.Committed{Outage: &events.Outage{Check: c}}
	if seq > 0 {
		last = s.all[seq-1]
		s.log[c] = last
	}
	from := round.Missing(s.state, func(events.Check) round.Committed { return last })[c]
	s.apply(round.Rewound{Committed: last, From: from})
}

// told: CHECK [SEQUENCE].
func (s *script) deliver(w []string) {
	if len(w) == 1 {
		s.apply(s.log[s.name(w[0])])
		return
	}
	seq, err := strconv.Atoi(w[1])
	s.check(err)
	s.apply(s.all[seq-1])
}

// restart begins with an empty state, and gives it what package arbiter reads at the start: the log, the configuration and the
// last results. The script has to list the nodes again.
func (s *script) restart([]string) {
	s.state = round.New("arbiter")
	s.heard = newOverheard()
	for _, name := range sortedKeys(s.log) {
		s.apply(s.log[name])
	}
	s.apply(round.CatalogChanged{Checks: events.Catalog{Checks: s.defs}.Sorted()})
	for _, key := range sortedKeys(s.last) {
		s.apply(s.last[key])
	}
}

// remember: CHECK; the event that was published as uncommitted before a restart is read from the disk.
func (s *script) remember(w []string) {
	d, ok := s.said[s.name(w[0])]
	if !ok {
		s.t.Fatalf("%q: nothing was said to be uncommitted", s.line)
	}
	u := events.Uncommitted{By: "arbiter", Since: d.Since, Outage: d.Outage}
	data, err := events.Encode(&u)
	s.check(err)
	back, err := events.Decode[events.Uncommitted](u.Subject(), data)
	s.check(err)
	s.apply(round.Remembered{Outage: back.Outage, Since: back.Since})
}

// slept: FROM [CHECK MOMENT]...; no arbiter has run here since then, but other nodes ran those checks.
func (s *script) slept(w []string) {
	moment := func(word string) time.Time {
		d, err := time.ParseDuration(word)
		s.check(err)
		return start.Add(d)
	}
	in := round.Slept{From: moment(w[0]), To: s.now, Looked: map[events.Check]time.Time{}}
	for i := 1; i+1 < len(w); i += 2 {
		in.Looked[s.name(w[i])] = moment(w[i+1])
	}
	s.apply(in)
}

func (s *script) partial(w []string) {
	votes := []events.NodeVote{{Node: w[1], Vote: events.Down}, {Node: w[2], Vote: events.Up}}
	s.apply(round.Found{Finding: &events.Finding{Kind: events.FindingPartial, Check: s.name(w[0]), Votes: votes}})
}

func (s *script) show(w []string) {
	v, ok := viewOf(s.state, s.name(w[0]))
	if !ok {
		s.out.WriteString("    not known\n")
		return
	}
	text := fmt.Sprintf("    %s, able %v, last words %s", condition(&v), v.Able, votes(v.Words))
	for _, o := range v.Obstacles {
		text += ", " + alike.Obstacle(o)
	}
	if t, ok := round.StandingOf(s.state, v.Check, s.now); ok && len(t.Judgement(false).Outsiders) > 0 {
		text += fmt.Sprintf(", insiders %v, shown as %s", t.Insiders(), t.Judgement(false).State)
	}
	if v.Blind {
		text += ", blind"
	}
	if !v.Configured {
		text += ", not configured any more"
	}
	if v.Round != "" {
		text += ", round " + v.Round
	}
	if v.Pending != nil {
		text += fmt.Sprintf(", %s not written after %d tries", v.Pending.Event, v.Tries)
	}
	s.out.WriteString(text + "\n")
}

// conditions are the first words of "show".
var conditions = []string{"down", "suspected", "blind", "up"}

// condition returns how far the arbiter has got with a check: to an outage, a round, or a trouble.
func condition(v *round.View) string {
	return conditions[slices.Index([]bool{v.Outage != nil, v.Round != "", v.Blind, true}, true)]
}

// viewOf returns the view of one check; false if the check is unknown.
func viewOf(s *round.State, c events.Check) (round.View, bool) {
	for _, v := range round.Overview(s) {
		if v.Check == c {
			return v, true
		}
	}
	return round.View{}, false
}
