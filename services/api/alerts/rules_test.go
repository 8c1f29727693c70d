package alerts

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/inbound"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func (w *world) rules(all ...events.AlertRule) {
	w.configure(events.Catalog{Inbound: map[string]events.Inbound{"tool": {Name: "tool", KeyHash: beat.HashID(key), Rules: all}}})
}

func ignoring(name, value string) events.AlertRule {
	return events.AlertRule{Labels: []events.LabelMatch{{Name: name, Patterns: []string{value}}}, As: events.AsIgnored}
}

// Counts outlast a restart and a new rule above. A request that the sender has to repeat doesn't count.
func TestRulesAreCounted(t *testing.T) {
	w, lab, dev := newWorld(Options{Data: t.TempDir()}), ignoring("env", "lab"), ignoring("env", "dev")
	const ignored = `{"id":"a","labels":{"env":"lab"}}`
	w.rules(lab)
	if code := w.post(key, ignored); code != 200 || len(w.reports) > 0 {
		t.Fatalf("%d, %v", code, w.reports)
	}
	w.save()
	w = newWorld(Options{Data: w.o.Data})
	w.rules(dev, lab)
	w.post(key, ignored)
	w.accept = func(context.Context, []alert.Report) error { return alert.ErrUnsafe }
	w.post(key, `{"alerts":[{"labels":{"env":"lab"}},{"labels":{"env":"prod"}}]}`)
	if got := w.reception().Senders["tool"].Routing.Rules; len(got) != 1 || got[inbound.RuleKey(&lab)].Count != 2 {
		t.Errorf("counted %v", got)
	}
}

func TestResponderWithoutRuleIsAProblem(t *testing.T) {
	w := newWorld(Options{Data: t.TempDir()})
	shown := func() string { return w.report(nil)["responder tool"].Text }
	w.rules()
	w.send("POST /v2/alerts", strings.NewReader(`{"message":"x","responders":[{"name":"db"},{"name":"web"}]}`))
	if !strings.Contains(shown(), `no rule for the responder "db", "web"`) {
		t.Errorf("at first: %q", shown())
	}
	w.rules(ignoring("responder", "d*"))
	if !strings.Contains(shown(), `responder "web",`) {
		t.Errorf("with a rule for db: %q", shown())
	}
	w.o.Now = func() time.Time { return time.Now().Add(responderShownFor) }
	if shown() != "" {
		t.Errorf("days later: %q", shown())
	}
}
