package bus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Questions on events.SubjectMembers. Every role may ask them, unless mayRequest knows that one changes something.
const (
	askPositions = "positions" // the report has the positions of the member's copies
	askRepair    = "repair "   // + <node>: only that member answers, with repaired
)

// leaderSlack is by how much the clock of a member that leads may be wrong. A leader gives each entry its time, and readers search by that.
const leaderSlack = time.Hour

// ErrStartAgain is delivered by Failed if the bus must be closed and opened again, with all that uses it.
var ErrStartAgain = errors.New("this node changes to the history of the cluster")

// compare reports whether this member's clock or copies differ from the others'. It returns true if it should be called again soon.
func (m *member) compare(reports []memberReport, now time.Time) (again bool) {
	m.compareClocks(reports)
	if !m.settled.Load() {
		return true
	}
	if outvoted(len(m.srv.Nodes()), withCredibleClocks(m.o.Node, reports)).Abs() > leaderSlack {
		m.letOthersLead()
	}
	m.mu.Lock()
	again = m.divergence.see(m.o.Node, reports, now)
	streams := m.divergence.streams()
	m.mu.Unlock()
	m.setProblem("history", divergedProblem(m.o.Node, streams))
	return m.tendShortCopies(reports, now) || again
}

// tendShortCopies finds this member's copies that have lost their beginning. It makes others lead in their place.
// It returns true if it should be called again soon.
func (m *member) tendShortCopies(reports []memberReport, now time.Time) (again bool) {
	m.mu.Lock()
	again = m.shortening.see(m.o.Node, reports, now)
	found, streams := maps.Clone(m.shortening.found), m.shortening.streams()
	m.mu.Unlock()
	if len(found) == 0 {
		m.setProblem("copy", nil)
		return again
	}
	for stream, holder := range found {
		if !isShort(positionsOf(m.o.Node, reports)[stream].Leader, stream, reports) {
			continue
		}
		if err := callAPI(m.closing, m.stores, apiStreamStepDown+stream, preferred(holder), nil); err != nil {
			m.log.Debug().Err(err).Msgf("%s can't lead stream %s yet; trying again", holder, stream)
		}
	}
	m.setProblem("copy", shortenedProblem(m.o.Node, streams))
	return true
}

// setProblem reports a problem, or its end if p is nil, and logs each change. Only maintainMembers calls it.
func (m *member) setProblem(key string, p *events.Problem) {
	switch _, had := m.problems[key]; {
	case p != nil && !had:
		m.problems[key] = struct{}{}
		m.log.Error().Msgf("%s. Remedy: %s", p.Text, p.Remedy)
	case p == nil && had:
		delete(m.problems, key)
		m.log.Info().Msgf("this node's %s agrees with the others again", key)
	}
	m.report(map[string]*events.Problem{key: p})
}

// repaired is the answer to askRepair.
type repaired struct {
	Repairs bool   `json:"repairs,omitempty"`
	Refusal string `json:"refusal,omitempty"`
}

// Repair makes a member whose copies have diverged, or have lost their beginning, set them aside, start again, and get new ones from the others. It returns when the
// member has begun. The member refuses if its copies are intact or a member is down, so Repair can't destroy a history.
func (b *Bus) Repair(ctx context.Context, node string) error {
	ctx, stop := context.WithTimeout(ctx, askWait+reportWait)
	defer stop()
	for msg, err := range b.ask(ctx, events.SubjectMembers, []byte(askRepair+node)) {
		var r repaired
		switch {
		case err != nil || json.Unmarshal(msg.Data, &r) != nil:
		case r.Repairs:
			return nil
		case r.Refusal != "":
			return fmt.Errorf("repair node %s: %s", node, events.CleanText(r.Refusal, events.MaxReason))
		}
	}
	return fmt.Errorf("repair node %s: no node with this name answers", node)
}

// repair answers askRepair.
func (m *member) repair(request *nats.Msg) {
	if err := mayRepair(m.o.Node, m.allReports(m.closing, askPositions)); err != nil {
		m.answer(request, repaired{Refusal: err.Error()})
		return
	}
	m.log.Warn().Msg("an operator asked to repair this node: it sets its copy of the history aside, and gets a new one from the others")
	m.answer(request, repaired{Repairs: true})
	sleep.For(m.closing, readyTry) // The answer is on its way.
	m.srv.Discard()
	m.srv.Fail(ErrStartAgain)
}

// mayRepair returns nil if the member called me should discard its copies, and the others can replace all of them.
func mayRepair(me string, reports []memberReport) error {
	i := slices.IndexFunc(reports, named(me))
	if i < 0 || len(reports[i].Diverged)+len(reports[i].Shortened) == 0 {
		return errors.New("it has found no difference between its copy of the history and the others; nothing was changed")
	}
	members, ok := agreed(me, reports)
	if !ok {
		return errors.New("all nodes in nodes.txt must be up, and have the same nodes.txt; see dmonitor nodes")
	}
	for _, r := range members {
		if r.diskFails() && r.Name != me {
			return fmt.Errorf("first repair the disk of %s: %s", r.Name, r.Disk.Text)
		}
	}
	var lacking []string
	for stream := range positionsOf(me, reports) {
		if !slices.ContainsFunc(members, func(r memberReport) bool {
			return r.Name != me && settled(r.Positions[stream])
		}) {
			lacking = append(lacking, stream)
		}
	}
	slices.Sort(lacking)
	if len(lacking) > 0 {
		return fmt.Errorf("no other node has a complete copy of %s now; try again in a moment", strings.Join(lacking, ", "))
	}
	if len(reports[i].Diverged) > 0 { // Whoever repairs such a copy gives up what only it has.
		return nil
	}
	return keepsBeginnings(me, reports)
}
