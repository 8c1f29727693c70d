package change

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	news "github.com/dmonitor/dmonitor/internal/rules/oncall/edits"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/effects"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// yearsAhead is how far an edit of a rota is searched for its first effect.
const yearsAhead = 2

func (p pair) comparison(years int) effects.Comparison {
	return effects.Comparison{Before: p.before, After: p.after, From: p.now, Until: p.now.AddDate(years, 0, 0)}
}

func (p pair) rota(key string, action Action) (sentences []string) {
	old, next := p.before.Rotas[key], p.after.Rotas[key]
	switch action {
	case Added:
		return []string{"on call today: " + oncall.Names(next.On(p.now).People)}
	case Removed:
		was := oncall.Names(old.On(p.now).People)
		return []string{fmt.Sprintf("%s/%s notifies nobody any more; on call today was %s", events.RotaChannel, old.Name, was)}
	default:
	}
	if text := p.firstEffect(key); text != "" {
		sentences = append(sentences, text)
	}
	if gone := without(old.Everybody(), next.Everybody()); len(gone) > 0 {
		sentences = append(sentences, "not in the rota any more: "+few(gone))
	}
	return sentences
}

// firstEffect says when other people are on call in a rota for the first time; it is empty if that never happens.
func (p pair) firstEffect(key string) string {
	for e := range p.comparison(yearsAhead).InRota(key) {
		when := "today"
		if e.From.After(p.now) {
			when = "from " + e.From.In(e.Zone).Format(moment)
		}
		return fmt.Sprintf("on call %s: %s instead of %s", when, oncall.Names(e.Is), oncall.Names(e.Was))
	}
	return ""
}

// onCall says what the edits do together to those on call: in the rotas whose own files stay the same, such as when a
// person's file gets an absence; and where one person would be on call twice in the next year.
func (p pair) onCall(files []Edit) (sentences []string) {
	edited := map[string]bool{}
	for _, e := range files {
		if e.Kind == Rota {
			edited[cmp.Or(e.After.name, e.Before.name)] = true
		}
	}
	for _, key := range slices.Sorted(maps.Keys(p.after.Rotas)) {
		if edited[key] {
			continue
		}
		if text := p.firstEffect(key); text != "" {
			sentences = append(sentences, fmt.Sprintf("%s/%s: %s", events.RotaChannel, p.after.Rotas[key].Name, text))
		}
	}
	for _, warning := range slices.Concat(effects.FirstDoubles(p.comparison(1).Doubles()), p.unaware()) {
		sentences = append(sentences, "warning: "+warning)
	}
	return sentences
}

// unaware returns the warnings about people who would be notified of the edit, if they had a step that rings no phone.
func (p pair) unaware() []string {
	c := effects.Comparison{Before: p.before, After: p.after, From: p.now, Until: p.now.Add(news.Ahead)}
	var all []effects.Effect
	for _, name := range oncall.UsedRotas(p.after) {
		all = slices.AppendSeq(all, c.InRota(name))
	}
	return c.Unaware(all)
}
