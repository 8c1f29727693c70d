package main

import (
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/inbound"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ruleView is a rule of a sender, with what the nodes that have answered have counted.
type ruleView struct {
	events.AlertRule
	Matched int       `json:"matched"` // firings for which it has counted, with repetitions
	Last    time.Time `json:"last_matched,omitzero"`
}

func viewRules(in *events.Inbound, receptions []store.Reception) (all []ruleView) {
	seen := map[string]bool{}
	for _, rule := range in.Rules {
		v, key := ruleView{AlertRule: rule}, inbound.RuleKey(&rule)
		for _, r := range receptions {
			m := r.Senders[in.Name].Routing.Rules[key]
			if !seen[key] { // A second rule with the same labels never counts.
				v.Matched += m.Count
				if m.Last.After(v.Last) {
					v.Last = m.Last
				}
			}
		}
		seen[key] = true
		all = append(all, v)
	}
	return all
}

func (s senderView) printRules(w io.Writer) {
	if len(s.Rules) == 0 {
		return
	}
	var rows [][]string
	for _, r := range s.Rules {
		last := "never"
		if !r.Last.IsZero() {
			last = moment(r.Last)
		}
		rows = append(rows, []string{strconv.Itoa(r.Line), r.Condition(), oncall.Effect(&r.AlertRule), strconv.Itoa(r.Matched), last})
	}
	fmt.Fprintf(w, "\nRules of %s:\n", s.Name)
	table(w, []string{"LINE", "LABELS", "EFFECT", "MATCHED", "LAST"}, rows)
}
