package round_test

import (
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// checker checks the decisions of one arbiter without knowing how it works. It has a journal of all inputs, and computes from
// that, slowly and from the beginning, whether a decision was allowed.
type checker struct {
	w          *world
	a          *simArbiter
	journal    []arrival
	ids        map[string]int // when a result first arrived, by its id
	def        *events.Definition
	missing    time.Time // since when it is not configured; zero: it is, or no configuration has been read
	void       bool      // it was added again while its removal was being written
	present    map[string]*events.Presence
	lastSeq    int       // sequence of the last event that the arbiter got
	lastSeqAt  int       // length of the journal then
	flying     string    // id of the event that is being written
	agreed     string    // id of the event that is proposed and not committed
	since      time.Time // when that was agreed
	said       time.Time // when it was last published as uncommitted
	fresh      int       // length of the journal when everything was forgotten, because the check was removed
	blind      bool
	notArrived map[string]bool // nodes with a result in an event that has not arrived here; it may be older than their last one
	awaits     map[string]await
	memory     memory
	vague      time.Time // until then it can't be determined from outside which results count; see live
}

// await is a node's result that was in an event before it arrived.
type await struct {
	id    string
	until time.Time
}

type arrival struct {
	at      time.Time
	r       *events.Result
	def     *events.Definition
	history bool
	inEvent bool // it was in an event before, so it is no vote
}

func newChecker(w *world, a *simArbiter) *checker {
	return &checker{w: w, a: a, ids: map[string]int{}, present: map[string]*events.Presence{}, notArrived: map[string]bool{}, awaits: map[string]await{}}
}

func (c *checker) before(in round.Input) {
	switch in := in.(type) {
	case round.Arrived:
		_, again := c.ids[in.Result.ID]
		if c.def == nil || !c.def.LooksFrom(in.Result.Node) || again {
			return
		}
		c.ids[in.Result.ID] = len(c.journal)
		a, awaited := c.awaits[in.Result.Node]
		inEvent := awaited && a.id == in.Result.ID
		if awaited && !inEvent && !c.w.now.After(a.until) {
			delete(c.ids, in.Result.ID)
			return // It was sent before the last event.
		}
		delete(c.awaits, in.Result.Node)
		delete(c.notArrived, in.Result.Node)
		c.journal = append(c.journal, arrival{at: c.w.now, r: in.Result, def: c.def, inEvent: inEvent})
	case round.History:
		if c.def != nil && c.def.LooksFrom(in.Result.Node) {
			c.journal = append(c.journal, arrival{at: in.Time, r: in.Result, def: c.def, history: true})
		}
	case round.NodePresent:
		c.present[in.Presence.Node] = in.Presence
	case round.NodeGone:
		delete(c.present, in.Node)
	case round.CatalogChanged:
		c.def = nil
		if d := events.FindDefinition(in.Checks, theCheck); d != nil {
			c.def, c.missing = d, time.Time{}
			c.void = strings.HasSuffix(c.flying, "-"+string(events.Removed))
		} else {
			c.blind = false
			if c.missing.IsZero() {
				c.missing = c.w.now
			}
		}
		c.giveUp()
	case round.Committed:
		if int(in.Seq) > c.lastSeq {
			own := c.agreed == in.Outage.ID && in.Outage.By == c.a.name
			c.lastSeq, c.lastSeqAt = int(in.Seq), len(c.journal)
			if !c.stillNews(in.Outage) {
				c.flying, c.agreed, c.void = "", "", false
			}
			if !own {
				c.memory = nil
			}
			for _, v := range in.Outage.Votes {
				if _, known := c.ids[v.Result]; known || own || v.Vote == events.None {
					continue
				}
				c.notArrived[v.Node] = true
				if c.live(v.Node) {
					c.awaits[v.Node] = await{v.Result, c.w.now.Add(round.Grace)}
				}
			}
		}
	case round.ProposalFailed:
		if in.ID == c.flying {
			if c.flying = ""; c.void {
				c.agreed = ""
			}
			c.void = false
			c.giveUp()
		}
	}
}

// giveUp drops the agreed event if nobody is writing it and it is no longer needed. For a removed check that is any event of
// which nobody was notified; for a configured one it is its removal.
func (c *checker) giveUp() {
	if c.flying == "" && strings.HasSuffix(c.agreed, "-"+string(events.Removed)) == (c.def != nil) && c.said.IsZero() {
		c.agreed = ""
	}
}

// stillNews reports whether the agreed event can follow an older one that the arbiter didn't know when it decided.
func (c *checker) stillNews(o *events.Outage) bool {
	outage, opened := strings.CutSuffix(c.agreed, "-"+string(events.Opened))
	return opened && o.Event.Ends() && o.Outage != outage && o.Time.Before(c.since)
}

// live reports whether the node has sent a result since the arbiter started. Whether the arbiter remembers it after a day of
// silence depends on the results of other nodes. In that case the next rounds are not recounted.
func (c *checker) live(node string) bool {
	var last time.Time
	for _, h := range c.journal[c.fresh:] {
		if h.r.Node == node && !h.history {
			last = h.at
		}
	}
	if !last.IsZero() && c.w.now.Sub(last) > round.ForgetAfter {
		c.vague = c.w.now.Add(time.Minute)
	}
	return !last.IsZero()
}

// tooOld reports whether a result arrives again after more results of its node than a State remembers.
func (c *checker) tooOld(r *events.Result) bool {
	first, ok := c.ids[r.ID]
	if !ok {
		return false
	}
	newer := 0
	for _, h := range c.journal[min(first+1, len(c.journal)):] {
		if h.r.Node == r.Node && !h.history {
			newer++
		}
	}
	return newer >= 7
}

func (c *checker) after(in round.Input, out []round.Decision) {
	for _, d := range out {
		switch d.Kind {
		case round.ProposeOpened:
			c.proposed(in, d, events.Opened)
			if c.decided(in, d) {
				c.opened(d)
			}
		case round.ProposeClosed:
			c.proposed(in, d, events.Closed)
			if c.decided(in, d) {
				c.closed(d)
			}
		case round.ProposeRemoved:
			c.removed(d)
		case round.Uncommitted:
			c.uncommitted(d)
		case round.Dismissed:
			if c.w.now.Before(c.vague) {
				continue
			}
			if _, down, agree := c.recount(d.Round); c.state() != events.Opened && down >= agree {
				c.fatal(d, "dismissed although %d sites say down and %d have to agree", down, agree)
			}
		case round.Blind, round.NotBlind:
			if c.blind == (d.Kind == round.Blind) {
				c.fatal(d, "said twice")
			}
			c.blind = d.Kind == round.Blind
			if byWords := troublecode.OfBlind(events.Trouble{Reason: d.Reason}); c.blind && d.Code != byWords {
				c.fatal(d, "has the code %q, and an older node reads %q", d.Code, byWords)
			}
			if least, most := c.able(); c.blind && least >= c.def.Agree || !c.blind && most < c.def.Agree {
				c.fatal(d, "%d to %d sites are able, %d have to agree", least, most, c.def.Agree)
			}
		}
		if d.Reason == "" {
			c.fatal(d, "no reason")
		}
	}
	if c.def == nil && c.agreed == "" && c.state() == events.Closed {
		c.fresh, c.ids, c.awaits = len(c.journal), map[string]int{}, map[string]await{}
	}
}

// state returns whether the last event that the arbiter got opened an outage or ended one; closed if there was none.
func (c *checker) state() events.Event {
	if c.lastSeq == 0 || c.w.log[c.lastSeq-1].Event.Ends() {
		return events.Closed
	}
	return events.Opened
}

// removed checks that the outage is open, and that the check has been missing from the configuration for a minute.
func (c *checker) removed(d round.Decision) {
	if c.def != nil || c.missing.IsZero() || c.w.now.Sub(c.missing) < round.RemovedAfter {
		c.fatal(d, "removed although it is configured, or missing only since %v", c.missing)
	}
	if c.state() != events.Opened || d.Outage.Outage != c.w.log[c.lastSeq-1].Outage || int(d.Last) != c.lastSeq {
		c.fatal(d, "after event %d, the last one that it received is %d: it ends another outage than the one that is open", d.Last, c.lastSeq)
	}
	if c.flying != "" || c.agreed != "" && c.agreed != d.Outage.ID || (d.Try == 1) != (c.agreed == "") {
		c.fatal(d, "proposed while %q is agreed and %q on its way", c.agreed, c.flying)
	}
	if d.Try == 1 {
		c.since, c.said = c.w.now, time.Time{}
	}
	c.flying, c.agreed = d.Outage.ID, d.Outage.ID
}

// proposed checks what holds for every proposal. It alternates with the last event, follows what the arbiter knows of the log,
// and is the only one that is being written. A vote has caused it, and another attempt proposes the same.
func (c *checker) proposed(in round.Input, d round.Decision, event events.Event) {
	if _, err := events.Encode(new(*d.Outage)); err != nil {
		c.fatal(d, "can't be sent: %v", err)
	}
	if d.Outage.Event != event || c.state() == event {
		c.fatal(d, "proposed while the log says %s", c.state())
	}
	if int(d.Last) != c.lastSeq {
		c.fatal(d, "proposed after event %d, the last one that it received is %d", d.Last, c.lastSeq)
	}
	if c.flying != "" {
		c.fatal(d, "proposed while %s is on its way", c.flying)
	}
	_, vote := in.(round.Arrived)
	if c.remembered(in, d) {
		return
	}
	if d.Try == 1 && (!vote || c.agreed != "") {
		c.fatal(d, "a new proposal out of %T, while %q is agreed", in, c.agreed)
	}
	if d.Try > 1 && d.Outage.ID != c.agreed {
		c.fatal(d, "tried again as something else than %q", c.agreed)
	}
	if d.Try == 1 {
		c.since, c.said = c.w.now, time.Time{}
	}
	c.flying, c.agreed = d.Outage.ID, d.Outage.ID
}

// uncommitted checks that the event is the agreed one and has waited long enough, that at least two nodes have voted unless
// one site is enough, and that their votes have arrived.
func (c *checker) uncommitted(d round.Decision) {
	if d.Outage.ID != c.agreed || !d.Since.Equal(c.since) || c.def == nil {
		c.fatal(d, "said of %s since %v, agreed is %q since %v", d.Outage.ID, d.Since, c.agreed, c.since)
	}
	if c.w.now.Sub(c.since) < events.UncommittedAfter || c.w.now.Sub(c.said) < 5*time.Second {
		c.fatal(d, "too early: agreed at %v, said at %v", c.since, c.said)
	}
	c.said = c.w.now
	copied := *d.Outage
	if _, err := events.Encode(&events.Uncommitted{By: c.a.name, Since: d.Since, Outage: &copied}); err != nil {
		c.fatal(d, "can't be sent: %v", err)
	}
	voters := 0
	for _, v := range d.Outage.Votes {
		if i, ok := c.ids[v.Result]; v.Status != "" && !c.memory.has(v) && (!ok || !c.journal[i].at.Equal(v.Time)) {
			c.fatal(d, "the vote of %s is not the result that arrived", v.Node)
		}
		if v.Vote != events.None {
			voters++
		}
	}
	if voters < min(2, d.Outage.Agree) {
		c.fatal(d, "only %d nodes have voted", voters)
	}
}

// recount counts the sites that report UP and DOWN, by the results since the one with this id. The last result of each node
// counts, if the node ran the check at that time.
func (c *checker) recount(id string) (up, down, agree int) {
	sites := c.votesSince(id)
	for _, v := range sites {
		switch v {
		case events.Up:
			up++
		case events.Down:
			down++
		}
	}
	return up, down, c.journal[c.ids[id]].def.Agree
}

func (c *checker) votesSince(id string) map[string]events.Vote {
	first, ok := c.ids[id]
	if !ok {
		c.w.t.Fatalf("%s: round %q is not the id of a result that arrived", c.a.name, id)
	}
	last := map[string]*events.Result{}
	for _, h := range c.journal[first:] {
		if !h.inEvent && c.journal[first].def.LooksFrom(h.r.Node) && !stays(last[h.r.Node], h.r) {
			last[h.r.Node] = h.r
		}
	}
	sites := map[string]events.Vote{}
	for _, r := range last {
		v := r.Status.Vote()
		if v == events.Up || (v == events.Down && sites[r.Site] != events.Up) {
			sites[r.Site] = v
		}
	}
	return sites
}

// opened checks that the last votes of enough distinct sites were DOWN, inside one round that had not ended.
func (c *checker) opened(d round.Decision) {
	_, down, agree := c.recount(d.Round)
	if down < agree {
		c.fatal(d, "%d sites say down, %d have to agree", down, agree)
	}
	c.inTime(d)
	for _, v := range d.Outage.Votes {
		if i, ok := c.ids[v.Result]; v.Status != "" && (!ok || !c.journal[i].at.Equal(v.Time)) {
			c.fatal(d, "the vote of %s is not the result that arrived", v.Node)
		}
	}
}

// closed checks that a site voted UP inside one round, and that fewer sites than have to agree are left that reported DOWN and
// have not reported UP since.
func (c *checker) closed(d round.Decision) {
	up, _, agree := c.recount(d.Round)
	if up < 1 {
		c.fatal(d, "closed though nobody says up")
	}
	c.inTime(d)
	votes := c.votesSince(d.Round)
	def := c.journal[c.ids[d.Round]].def
	left := map[string]bool{}
	for node, site := range c.accusers() {
		if def.LooksFrom(node) && votes[site] != events.Up {
			left[site] = true
		}
	}
	if len(left) >= agree {
		c.fatal(d, "closed though %v can still be down, %d have to agree", left, agree)
	}
}

// accusers returns the nodes that voted DOWN when the outage was opened or later, and have not voted UP since, with their
// sites.
func (c *checker) accusers() map[string]string {
	outage := c.w.log[c.lastSeq-1]
	limit := round.ForgetAfter + 20*time.Second
	if c.w.now.Sub(outage.Opened) > limit {
		// Everything older than the limit is forgotten. Everything newer is in the journal.
		outage.Votes = nil
	}
	out := map[string]string{}
	for _, v := range outage.Votes {
		since := c.lastSeqAt
		if i, ok := c.ids[v.Result]; ok {
			since = i + 1
		} else if c.memory.has(v) {
			since = 0 // It arrived before the restart.
		}
		if v.Vote == events.Down && !c.reportedUp(v.Node, since, v.Time) {
			out[v.Node] = v.Site
		}
	}
	for i, h := range c.journal {
		if h.r.Status.Vote() == events.Down && i >= c.lastSeqAt && !h.history && c.w.now.Sub(h.at) <= limit && !c.reportedUp(h.r.Node, i+1, h.at) {
			out[h.r.Node] = h.r.Site
		}
	}
	return out
}

func (c *checker) reportedUp(node string, since int, at time.Time) bool {
	for i, h := range c.journal {
		if h.r.Node == node && h.r.Status.Vote() == events.Up && (i >= since && !h.history || h.history && h.at.After(at)) {
			return true
		}
	}
	return false
}

func (c *checker) inTime(d round.Decision) {
	began := c.journal[c.ids[d.Round]].at
	if c.w.now.Sub(began) > time.Second+round.Grace {
		c.fatal(d, "decided %v after the round began", c.w.now.Sub(began))
	}
}

// able counts the sites with a node that is up, has the plugin and did not abstain last. An old abstention may have been
// forgotten while the node was down. Such a site is only counted in most.
func (c *checker) able() (least, most int) {
	last := map[string]arrival{}
	for _, h := range c.journal[c.fresh:] {
		last[h.r.Node] = h
	}
	sure, maybe := map[string]bool{}, map[string]bool{}
	for _, p := range c.present {
		if !c.def.LooksFrom(p.Node) || len(p.Plugins) == 0 {
			continue
		}
		h, ok := last[p.Node]
		if c.notArrived[p.Node] {
			maybe[p.Site] = true
		} else if !ok || h.r.Status != events.Unknown {
			sure[p.Site], maybe[p.Site] = true, true
		} else if c.w.now.Sub(h.at) > round.ForgetAfter {
			maybe[p.Site] = true
		}
	}
	return len(sure), len(maybe)
}

// fatal fails the test, and prints all inputs of the arbiter.
func (c *checker) fatal(d round.Decision, format string, args ...any) {
	for i, h := range c.journal {
		c.w.t.Logf("%3d %8v %s %s %s, history %v, in an event %v", i, h.at.Sub(start), h.r.Node, h.r.Status, h.r.ID, h.history, h.inEvent)
	}
	for i, o := range c.w.log[:c.lastSeq] {
		c.w.t.Logf("event %d: %s by %s at %v, round %s %s", i+1, o.Event, o.By, o.Time.Sub(start), o.Round, votes(o.Votes))
	}
	c.w.t.Logf("received event %d at %d; decided %q out of %s", c.lastSeq, c.lastSeqAt, d.Reason, votes(d.Votes))
	c.w.t.Fatalf("%s: %s %s: "+format, append([]any{c.a.name, d.Kind, d.Round}, args...)...)
}
