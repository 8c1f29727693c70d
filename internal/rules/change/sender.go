package change

import (
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func senders(c *events.Catalog) map[string]File {
	all := map[string]File{}
	for name, in := range c.Inbound {
		expire := ""
		if in.Forever {
			expire = "never"
		} else if in.Expire > 0 {
			expire = setting.Duration(in.Expire.Duration())
		}
		settings := []Setting{
			{"recipients", set(setting.RecipientWords(in.Recipients, in.NoRecipients)), OrAlertDir},
			{"key", in.Secret + " " + in.KeyHash, ByName},
			{"expire", expire, ByValue},
		}
		settings = append(settings, routing(&in)...)
		if in.For > 0 { // A file without it keeps the fingerprint that the audit has stored.
			settings = append(settings, Setting{"for", setting.Duration(in.For.Duration()), ByValue})
		}
		all["inbound.d/"+name] = File{"inbound.d/" + name, settings, in.From, in.Edited, name}
	}
	return all
}

// routing returns host_labels and the rules as settings. A file without them has none, and so keeps its stored fingerprint.
func routing(in *events.Inbound) []Setting {
	if len(in.HostLabels)+len(in.Rules) == 0 {
		return nil
	}
	return []Setting{{"host_labels", strings.Join(in.HostLabels, " "), ByValue}, {"rules", strings.Join(rulesOf(in), "\n"), ByName}}
}

// rulesOf returns the rules in words, in their order.
func rulesOf(in *events.Inbound) (all []string) {
	for _, r := range in.Rules {
		r.Recipients = slices.Sorted(slices.Values(r.Recipients))
		all = append(all, r.Condition()+" "+oncall.Effect(&r))
	}
	return all
}

// ruleEffects says which rules are gone and which are new.
func ruleEffects(old, next *events.Inbound) (effects []string) {
	before, after := rulesOf(old), rulesOf(next)
	for _, rule := range before {
		if !slices.Contains(after, rule) {
			effects = append(effects, "no longer: alerts with "+rule)
		}
	}
	for _, rule := range after {
		if !slices.Contains(before, rule) {
			effects = append(effects, "new rule: alerts with "+rule)
		}
	}
	if len(effects) == 0 && !slices.Equal(before, after) {
		return []string{"the rules have another order, and the first that matches counts"}
	}
	return effects
}

func (p pair) sender(name string, action Action) []string {
	old, next := p.before.Inbound[name], p.after.Inbound[name]
	rules := ruleEffects(&old, &next)
	switch {
	case action == Added:
		return append([]string{name + " can send alerts"}, rules...)
	case action == Removed:
		return []string{"the alerts of " + name + " are refused, and its open ones end"}
	case old.Secret != next.Secret || old.KeyHash != next.KeyHash:
		return append([]string{"alerts with another key than the new one are refused"}, rules...)
	}
	return rules
}

// sendersWith returns the files whose key is a secret, sorted. Without a name, it returns those whose key is derived.
func sendersWith(c *events.Catalog, secret string) (files []string) {
	for name, in := range c.Inbound {
		if in.Secret == secret && in.KeyHash == "" {
			files = append(files, "inbound.d/"+name)
		}
	}
	slices.Sort(files)
	return files
}
