package arbiter

import (
	"fmt"
	"strings"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// messages writes the log messages about decisions. Only the goroutine of Run may use it, except where a method says otherwise.
type messages struct {
	log        zerolog.Logger
	starting   bool // the decisions are old: they come from the log of outages
	loneLogged bool
	slow       uint64
	late       uint64
	next       time.Time // when to log an overload again
}

// maxLines is how many decisions of one kind, caused by one input, get a line each. More share one.
const maxLines = 3

// decisions logs what one input led to.
func (m *messages) decisions(decisions []round.Decision) {
	if m.starting {
		return
	}
	m.blind("blind", zerolog.WarnLevel, round.Blind, decisions)
	m.blind("no longer blind", zerolog.InfoLevel, round.NotBlind, decisions)
	for _, d := range decisions {
		switch d.Kind {
		case round.Ask:
			m.about(m.log.Debug(), d).Msg("new round: " + d.Reason)
		case round.ProposeOpened, round.ProposeClosed, round.ProposeRemoved:
			m.about(m.log.Debug(), d).Str("outage", d.Outage.Outage).Int("try", d.Try).Msg(string(d.Kind) + ": " + d.Reason)
		case round.Adopted:
			m.about(m.log.Info(), d).Str("outage", d.Outage.Outage).
				Msgf("outage %s: %s %s, declared by %s", d.Outage.Event, d.Reason, votesLine(d.Votes), d.Outage.By)
		case round.Lost:
			m.about(m.log.Warn(), d).Str("outage", d.Outage.Outage).Msg(d.Reason + "; storing it again, unless the history has a newer one")
		case round.Dismissed:
			m.about(m.log.Info(), d).Msg("no agreement: " + d.Reason)
		case round.Blind, round.NotBlind:
		}
	}
}

// blind logs which checks became blind, or no longer are. If a node stops, these can be all checks.
func (m *messages) blind(state string, level zerolog.Level, kind round.Kind, decisions []round.Decision) {
	var all []round.Decision
	for _, d := range decisions {
		if d.Kind == kind {
			all = append(all, d)
		}
	}
	if len(all) <= maxLines {
		for _, d := range all {
			m.about(m.log.WithLevel(level), d).Msg(state + ": " + d.Reason)
		}
		return
	}
	var names []string
	for _, d := range all {
		names = append(names, d.Check.String())
	}
	m.log.WithLevel(level).Int("checks", len(all)).Msg(state + ": " + phrase.Few(names, maxLines) + ": " + all[0].Reason)
}

func (m *messages) about(e *zerolog.Event, d round.Decision) *zerolog.Event {
	e = e.Str("host", d.Check.Host).Str("test", d.Check.Test)
	if d.Round != "" {
		e = e.Str("round", d.Round)
	}
	return e
}

// votesLine returns votes in one line: [fra fail (connection refused), nyc no answer].
func votesLine(votes []events.NodeVote) string {
	parts := make([]string, len(votes))
	for i, v := range votes {
		switch out := events.CleanText(strings.ReplaceAll(v.Output, "\n", " "), 120); {
		case v.Status == "":
			parts[i] = v.Node + " no answer"
		case out == "":
			parts[i] = fmt.Sprintf("%s %s", v.Node, v.Status)
		default:
			parts[i] = fmt.Sprintf("%s %s (%s)", v.Node, v.Status, out)
		}
	}
	return "[" + strings.Join(parts, ", ") + "]"
}

// started logs which outages and troubles were open at the start.
func (m *messages) started(views []round.View, troubles []events.Trouble) {
	for _, open := range troubles {
		m.log.Warn().Str("trouble", open.Trouble).Msg("still open: " + open.Reason)
	}
	var open []string
	for _, v := range views {
		if v.Outage != nil {
			open = append(open, v.Check.String())
		}
	}
	e := m.log.Info().Int("checks", len(views)).Int("open", len(open))
	if len(open) == 0 {
		e.Msg("read the log of outages: nothing is down")
		return
	}
	e.Msg("read the log of outages: down: " + phrase.Few(open, maxLines))
}

// lone logs once, when checks are configured, if there are too few sites to declare any outage.
func (m *messages) lone(checks []round.View, sites int, voter string) {
	need := 0
	for _, v := range checks {
		need = max(need, v.Needed)
	}
	m.loneLogged = need > 0
	if sites >= need {
		return
	}
	m.log.Warn().Msgf("blind: %d of %d needed %ss; start or add a node", sites, need, voter)
}

// uncommitted logs that the mailers get an event that can't be committed.
func (m *messages) uncommitted(d round.Decision, err error) {
	m.about(m.first(d.Try), d).Str("outage", d.Outage.Outage).Err(err).
		Msg(fmt.Sprintf("outage %s, but not committed for %v; the mailers notify people without that: %s", d.Outage.Event, events.UncommittedAfter, d.Reason))
}

// first returns a warning for the first attempt, and a debug message for the next ones.
func (m *messages) first(try int) *zerolog.Event {
	if try > 1 {
		return m.log.Debug()
	}
	return m.log.Warn()
}

// trouble logs a committed event about dmonitor itself.
func (m *messages) trouble(e *events.Trouble) {
	if m.starting {
		return
	}
	level := zerolog.WarnLevel
	if e.Event == events.Ended {
		level = zerolog.InfoLevel
	}
	m.log.WithLevel(level).Str("trouble", e.Trouble).Msg(e.Reason)
}

func (m *messages) uncommittedTrouble(d trouble.Decision, err error) {
	m.first(d.Try).Str("trouble", d.Trouble.Trouble).Err(err).Msg(d.Trouble.Reason)
}

// troubleNotWritten may be called from any goroutine.
func (m *messages) troubleNotWritten(d trouble.Decision, err error) {
	m.first(d.Try).Str("trouble", d.Trouble.Trouble).Int("try", d.Try).Err(err).
		Msg(fmt.Sprintf("can't store the problem %q (%s); retrying while it lasts", d.Trouble.TroubleKey, d.Trouble.Event))
}

func (m *messages) notAsked(d round.Decision, err error) {
	m.about(m.log.Warn(), d).Err(err).Msg("can't ask the other nodes to run the check")
}

// notWritten may be called from any goroutine.
func (m *messages) notWritten(d round.Decision, err error) {
	e := m.log.Warn()
	if d.Try > maxLines && d.Try%10 != 0 { // After the first minute, one warning in five minutes is enough.
		e = m.log.Debug()
	}
	what := "the outage"
	if d.Outage.Event != events.Opened {
		what = "the end of the outage"
	}
	m.about(e, d).Str("outage", d.Outage.Outage).Int("try", d.Try).Err(err).Msg("can't commit " + what + "; retrying")
}

// overload logs now and then that results arrive faster than they are judged.
func (m *messages) overload(now time.Time, slow, late uint64) {
	if (slow == m.slow && late == m.late) || now.Before(m.next) {
		return
	}
	m.log.Warn().Uint64("waited", slow-m.slow).Uint64("late", late-m.late).
		Msg("results arrive faster than they are judged; some outages and recoveries may wait for the next run")
	m.slow, m.late, m.next = slow, late, now.Add(10*time.Second)
}

// finding logs a warning or a partial outage that this arbiter has stored. It may be called from any goroutine.
func (m *messages) finding(f events.Finding) {
	state := "begins or has changed"
	if !f.Ended.IsZero() {
		state = "has ended"
	}
	m.log.Info().Str("host", f.Host).Str("test", f.Test).Time("since", f.Since).Msgf("%s %s: %s", f.Kind, state, events.Excerpt(f.Output))
}
