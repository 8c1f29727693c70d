package backtester

import (
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/internal/rules/inbound"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// senderChange is a proposed file of inbound.d, with the one in force.
type senderChange struct {
	history       *backtest.History
	before, after events.Inbound
	existed       bool
}

// senderGaps are the kinds of gaps about senders.
var senderGaps = []struct {
	format  string
	applies func(*senderChange) bool
}{
	{"the alerts of a new sender are unknown: %s", func(s *senderChange) bool { return !s.existed }},
	{"alerts that a rule has ignored aren't stored, and may count now: %s", (*senderChange).mayHearIgnored},
	{"warnings may become outages, but only each alert's latest one is stored, and without labels after its end: %s", (*senderChange).mayRaise},
	{"a rule names a label that stored alerts lack, or may have lost: %s", (*senderChange).lacksLabels},
	{"with other host_labels, alerts may belong to other hosts; the stored ones were used: %s", (*senderChange).movesHosts},
	{"with another expire, alerts may end at other times; the stored ones were used: %s", (*senderChange).movesEnds},
	{"with another key, alerts may be refused; the stored ones were used: %s", (*senderChange).changesKey},
}

// keepsQuiet reports whether each alert that the file in force gives a treatment is surely no outage with the new file either. That holds
// if no rule before it is new but those that say warning or ignored, and it is still there.
func (s *senderChange) keepsQuiet(as events.Treatment) bool {
	before, after := treating(&s.before), treating(&s.after)
	for i, old := range before {
		if old.As != as {
			continue
		}
		place := slices.IndexFunc(after, func(r events.AlertRule) bool { return r.As != events.AsOutage && r.Condition() == old.Condition() })
		if place < 0 || raisesMore(after[:place], before[:i]) {
			return false
		}
	}
	return true
}

// raisesMore reports whether some rules have one with "as: outage" that the older ones lack.
func raisesMore(rules, older []events.AlertRule) bool {
	return slices.ContainsFunc(rules, func(r events.AlertRule) bool {
		isSame := func(old events.AlertRule) bool { return inbound.RuleKey(&old) == inbound.RuleKey(&r) }
		return r.As == events.AsOutage && !slices.ContainsFunc(older, isSame)
	})
}

// treating returns the rules that say what an alert is.
func treating(sender *events.Inbound) []events.AlertRule {
	return slices.DeleteFunc(slices.Clone(sender.Rules), func(r events.AlertRule) bool { return r.As == "" })
}

func (s *senderChange) mayHearIgnored() bool { return !s.keepsQuiet(events.AsIgnored) }

func (s *senderChange) mayRaise() bool {
	return s.existed && (!s.keepsQuiet(events.AsWarning) || raisesMore(s.after.Rules, s.before.Rules))
}

// lacksLabels reports whether the new rules name a label that may not be stored. Only those that a rule named at the time surely are.
func (s *senderChange) lacksLabels() bool {
	known := s.before.LabelNames()
	rules := events.Inbound{Rules: s.after.Rules}
	return slices.ContainsFunc(rules.LabelNames(), func(name string) bool { return !slices.Contains(known, name) && s.mayLack(name) })
}

// mayLack reports whether the sender has alerts of which none has a label, or one that lacks it and had no room for more.
func (s *senderChange) mayLack(label string) bool {
	with, without := 0, 0
	for i := range s.history.Outages {
		o := &s.history.Outages[i]
		switch {
		case o.Alert == nil || o.Alert.Manual || o.ReportedBy != s.after.Name:
		case len(o.Alert.Values(label)) > 0:
			with++
		case len(o.Alert.Labels) >= events.MaxAlertLabels:
			return true
		default:
			without++
		}
	}
	return with == 0 && without > 0
}

func (s *senderChange) changesKey() bool {
	return s.existed && (s.before.Secret != s.after.Secret || s.before.KeyHash != s.after.KeyHash)
}

func (s *senderChange) movesHosts() bool {
	return s.existed && !slices.Equal(s.before.HostLabels, s.after.HostLabels)
}

func (s *senderChange) movesEnds() bool {
	return s.existed && (s.before.Expire != s.after.Expire || s.before.Forever != s.after.Forever)
}
