package events

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"unicode"
)

// Limits of the rules in one file of inbound.d.
const (
	MaxAlertRules = 100
	MaxRuleLabels = 16 // different names in all rules and in host_labels, because every alert stores them
	maxLabelName  = 128
)

// LabelMatch is a condition on one label of an alert: the label is there, and one of its values matches one of the patterns.
type LabelMatch struct {
	Name     string   `json:"name"`
	Patterns []string `json:"patterns"` // as for hosts, but a slash is an ordinary character
}

// Validate returns an error if the name or a pattern can never match.
func (m LabelMatch) Validate() error {
	if !isLabelText(m.Name, maxLabelName) {
		return fmt.Errorf("want the name of a label, in one line of at most %d bytes", maxLabelName)
	}
	if len(m.Patterns) == 0 || len(m.Patterns) > MaxList {
		return fmt.Errorf("want 1 to %d values", MaxList)
	}
	for _, p := range m.Patterns {
		if !isLabelText(p, MaxAlertLabel) {
			return fmt.Errorf(`want a value in one line of at most %d bytes, without spaces around it; "*" matches every value`, MaxAlertLabel)
		}
		if _, err := path.Match(forMatching(p), ""); err != nil {
			return errors.New(`the value is no pattern; close each [, or write \[ for the bracket itself`)
		}
	}
	return nil
}

func isLabelText(s string, most int) bool {
	isOneLine := !strings.ContainsFunc(s, unicode.IsControl) && strings.TrimSpace(s) == s
	return s != "" && isOneLine && validateText("label", s, most) == nil
}

// Accepts reports whether a value matches one of the patterns. It ignores case.
func (m LabelMatch) Accepts(value string) bool {
	value = forMatching(value)
	return slices.ContainsFunc(m.Patterns, func(p string) bool {
		ok, _ := path.Match(forMatching(p), value)
		return ok
	})
}

// forMatching hides the slashes of a text from path.Match, whose * would stop at them. Labels have many: "/var/log", "kube-system/dns".
func forMatching(s string) string { return strings.ReplaceAll(strings.ToLower(s), "/", "\x00") }

// String returns the condition as "severity=critical|warning".
func (m LabelMatch) String() string { return m.Name + "=" + strings.Join(m.Patterns, "|") }

// Values returns the values of a label, whose name may be in any case. A vendor's field counts if the alert has no such label of its own.
// Only tags and responders have several values.
func (a *Alert) Values(name string) (values []string) {
	for _, labels := range [][]AlertLabel{a.Labels, a.Fields, {{"severity", a.Severity}}} {
		for _, l := range labels {
			if l.Value != "" && strings.EqualFold(l.Name, name) {
				values = append(values, l.Value)
			}
		}
		if len(values) > 0 {
			break
		}
	}
	return values
}

// meets reports whether an alert meets all conditions.
func (a *Alert) meets(all []LabelMatch) bool {
	for _, m := range all {
		if !slices.ContainsFunc(a.Values(m.Name), m.Accepts) {
			return false
		}
	}
	return true
}

// Treatment is what a rule makes of an alert, whatever its severity.
type Treatment string

// The treatments.
const (
	AsOutage  Treatment = "outage"
	AsWarning Treatment = "warning"
	AsIgnored Treatment = "ignored"
)

// AlertRule is a rule in a file of inbound.d.
type AlertRule struct {
	Labels       []LabelMatch `json:"labels"` // all must match
	Recipients   []string     `json:"recipients,omitempty"`
	NoRecipients bool         `json:"no_recipients,omitempty"` // as in Definition
	As           Treatment    `json:"as,omitempty"`
	Line         int          `json:"line,omitempty"` // in the file
}

// Routes reports whether the rule says who is notified.
func (r *AlertRule) Routes() bool { return len(r.Recipients) > 0 || r.NoRecipients }

// Condition returns the labels as "namespace=dev-* severity=critical|warning".
func (r *AlertRule) Condition() string {
	words := make([]string, len(r.Labels))
	for i, m := range r.Labels {
		words[i] = m.String()
	}
	return strings.Join(words, " ")
}

func (r *AlertRule) validate() error {
	switch {
	case len(r.Labels) == 0 || len(r.Labels) > MaxRuleLabels || len(r.Recipients) > MaxList:
		return fmt.Errorf("want 1 to %d labels, and at most %d recipients", MaxRuleLabels, MaxList)
	case r.NoRecipients && len(r.Recipients) > 0:
		return errNoneAndSome
	}
	err := validateText("as", string(r.As), maxShortText) // A later version may have more treatments.
	for _, m := range r.Labels {
		err = cmp.Or(err, m.Validate())
	}
	for _, to := range r.Recipients {
		err = cmp.Or(err, validateStoredRecipient(to))
	}
	return err
}

func (i *Inbound) validateRules() error {
	if len(i.Rules) > MaxAlertRules || len(i.HostLabels) > MaxRuleLabels {
		return fmt.Errorf("at most %d rules and %d host_labels are allowed", MaxAlertRules, MaxRuleLabels)
	}
	for n := range i.Rules {
		if err := i.Rules[n].validate(); err != nil {
			return fmt.Errorf("rule %d: %w", n+1, err)
		}
	}
	for _, name := range i.HostLabels {
		if err := validateText("host_labels", name, maxLabelName); err != nil {
			return err
		}
	}
	return nil
}

// tidyRules returns a copy as a reader gets it.
func tidyRules(all []AlertRule) []AlertRule {
	all = omitEmpty(slices.Clone(all))
	for n := range all {
		all[n].Recipients = omitEmpty(all[n].Recipients)
	}
	return all
}

// meaningOfRules returns what two copies of a file must agree on.
func meaningOfRules(all []AlertRule) []AlertRule {
	all = tidyRules(all)
	for n := range all {
		all[n].Line = 0
		all[n].Recipients = slices.Sorted(slices.Values(all[n].Recipients))
	}
	return all
}

// RulesFor returns the first matching rule that says who is notified of an alert, and the first that says how it is treated. Each is nil
// if there is none, and otherwise points into Rules.
func (i *Inbound) RulesFor(a *Alert) (recipients, as *AlertRule) {
	for n := range i.Rules {
		r := &i.Rules[n]
		mayRoute := recipients == nil && r.Routes()
		mayTreat := as == nil && r.As != ""
		if !mayRoute && !mayTreat || !a.meets(r.Labels) {
			continue
		}
		if mayRoute {
			recipients = r
		}
		if mayTreat {
			as = r
		}
	}
	return recipients, as
}

// RecipientsFor returns whom the file names for an alert, in a rule or for all alerts, and whether it says that nobody is wanted.
func (i *Inbound) RecipientsFor(a *Alert) (recipients []string, none bool) {
	if rule, _ := i.RulesFor(a); rule != nil {
		return rule.Recipients, rule.NoRecipients
	}
	return i.Recipients, i.NoRecipients
}

// Everybody returns the recipients of the file and of its rules, each once.
func (i *Inbound) Everybody() []string {
	all := slices.Clone(i.Recipients)
	for n := range i.Rules {
		for _, to := range i.Rules[n].Recipients {
			if !slices.Contains(all, to) {
				all = append(all, to)
			}
		}
	}
	return all
}

// LabelNames returns the labels that the rules and HostLabels name, in lower case, sorted.
func (i *Inbound) LabelNames() (names []string) {
	for _, name := range i.HostLabels {
		names = append(names, strings.ToLower(name))
	}
	for n := range i.Rules {
		for _, m := range i.Rules[n].Labels {
			names = append(names, strings.ToLower(m.Name))
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
