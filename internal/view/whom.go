package view

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/series"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Escalation says who would be notified if a check went down at a moment.
type Escalation struct {
	events.Check
	Title    string     `json:"title,omitempty"` // of an alert
	At       time.Time  `json:"at"`
	Steps    []Step     `json:"steps"`    // in their order; empty: nobody is notified
	Never    []string   `json:"never"`    // recipients whose hours are over
	Withheld []Withheld `json:"withheld"` // what keeps people from being notified then
	Behind   []string   `json:"behind"`   // if one of these is down, too, people are only notified of that
	Rules    []string   `json:"rules"`    // what else decides who is notified when, for people

	NoRecipients bool `json:"no_recipients,omitempty"` // its file says that nobody is wanted
	Orphan       bool `json:"orphan,omitempty"`        // no file names a recipient, so the steps are those of the operators

	As     events.Treatment `json:"as,omitempty"`     // of WhomAlert; only an outage has steps
	Warned []string         `json:"warned,omitempty"` // who gets such a warning
	When   []WarnedWhen     `json:"warned_when,omitempty"`
}

// WarnedWhen says when a recipient gets a warning.
type WarnedWhen struct {
	Recipient string `json:"recipient"` // as configured
	When      string `json:"when"`      // for people
	File      string `json:"file"`      // which says so
}

// HasGap reports whether the files have forgotten a check: nobody is notified although somebody is wanted, or only the operators as the
// last resort. Those are the usual recipients of alerts.
func (e Escalation) HasGap() bool {
	isAlert := e.Title != ""
	if e.WakesNobody() {
		return e.As == events.AsWarning && len(e.Warned) == 0 && !e.NoRecipients
	}
	return len(e.Steps) == 0 && !e.NoRecipients || e.Orphan && !isAlert
}

// Name returns the check, or the host and the title of an alert.
func (e Escalation) Name() string {
	if e.Title == "" {
		return e.Check.String()
	}
	return e.Host + ": " + strings.Join(strings.Fields(e.Title), " ")
}

// Step is a step in which people are notified, if the check is still down.
type Step struct {
	Due       time.Time `json:"due"`
	Recipient string    `json:"recipient"` // as configured; a rota stands for people
	People    []Person  `json:"people"`
	Why       string    `json:"why"`
	File      string    `json:"file"`           // which says so
	Line      int       `json:"line,omitempty"` // 0: the whole file
}

// Person is a recipient in a step.
type Person struct {
	Recipient string      `json:"recipient"`
	Instead   []string    `json:"else"`     // who is notified at once if this one can't be reached
	Fallback  []Candidate `json:"fallback"` // the whole list from which they come, in order

	Name string `json:"person,omitempty"` // of the person whose step it is
	Step int    `json:"step,omitempty"`   // which of her steps, from 1
}

// Withheld is a reason why nobody is notified for a while.
type Withheld struct {
	Why   string    `json:"why"`
	Until time.Time `json:"until"`

	isWait bool // the reason is `for`
}

// Whom returns who would be notified if a check went down at a moment, from the merged configuration and the silences.
func Whom(c events.Catalog, silences []events.Silence, check events.Check, at time.Time) Escalation {
	a := Escalation{Check: check, At: at, Steps: []Step{}, Never: []string{}, Withheld: []Withheld{}, Behind: list(c.Hosts[check.Host].Parents)}
	windows := c.Hosts[check.Host].Windows
	def, _ := c.Definition(check)
	a.Withheld = append(a.Withheld, waitOf(def, at)...)
	start := oncall.Uncovered(c, silences, windows, check, at.Add(def.For.Duration())).In(at.Location())
	recipients := oncall.Recipients(c, check)
	planned := oncall.Escalation(c, recipients, start, start)
	alert, isAlert := c.Alerts[check]
	a.Title = alert.Title
	a.Rules = list(slices.Concat(oncall.Ruling(c, check), whomRules(def, isAlert, planned, start)))
	a.dropSlowParents(c, def)
	a.NoRecipients, a.Orphan = def.NoRecipients, oncall.Orphan(c, check)
	a.addRulesOfParents(c)
	operatorsAreWarned := oncall.LeftToOperators(c, check, oncall.TakesWarnings) && len(oncall.Warned(c, check, at)) > 0
	if operatorsAreWarned && !isAlert && !a.Orphan {
		a.Rules = append(a.Rules, oncall.WarningDetour(c, check, at))
	}
	for _, s := range oncall.Postponed(c, silences, windows, check, planned) {
		step := Step{Due: s.Due, Recipient: s.Recipient.Address}
		step.Why, step.File, step.Line = whyStep(c, check, at, start, s)
		if !slices.ContainsFunc(planned, func(p oncall.Step) bool { return p.To[0] == s.To[0] && p.Due.Equal(s.Due) }) {
			step.Why += "; later because of a silence or maintenance"
		}
		for _, p := range s.To {
			step.People = append(step.People, personIn(c, recipients, &s, p, start))
		}
		a.Steps = append(a.Steps, step)
	}
	for _, r := range recipients {
		if _, ok := oncall.Due(r, start); !ok && !oncall.Over(recipients, start) {
			a.Never = append(a.Never, r.Address)
		}
	}
	if w, until, ok := c.Maintenance(check.Host, at); ok {
		a.Withheld = append(a.Withheld, Withheld{Why: "planned maintenance" + Reason(w.Because), Until: until})
	}
	for _, s := range silences {
		if c.Silenced(&s, check, at) {
			a.Withheld = append(a.Withheld, Withheld{Why: fmt.Sprintf("silenced by %s%s", s.By, Reason(s.Because)), Until: s.Until})
		}
	}
	return a
}

// whomRules returns the rules that matter for these steps, and that their times don't show.
func whomRules(d events.Definition, isAlert bool, steps []oncall.Step, start time.Time) []string {
	rules := []string{}
	add := func(rule string, applies func(oncall.Step) bool) {
		if slices.ContainsFunc(steps, applies) {
			rules = append(rules, rule)
		}
	}
	add("delays count from the first notification, or from its first failed attempt", func(s oncall.Step) bool {
		return s.Delay+s.Wait > 0 && steps[0].Due.Equal(start)
	})
	add("if it keeps crashing, delays add up until it has been up for "+events.Span(series.PauseLimit), func(s oncall.Step) bool { return s.Delay+s.Wait > 0 })
	add("before a later notification the check is run once more; checks of one host share a message", func(s oncall.Step) bool {
		return !isAlert && s.Due.After(start)
	})
	add("whoever comes on call is notified, too, until somebody acknowledges the outage", func(s oncall.Step) bool {
		return s.Shift != nil && !s.Shift.Until.IsZero()
	})
	add("a reminder outside somebody's hours comes when they begin", func(s oncall.Step) bool { return d.Remind > 0 && len(s.Recipient.When) > 0 })
	add(fmt.Sprintf("if everybody misses a call or an SMS, dmonitor begins again after %s, twice at most", events.Span(oncall.RoundPause)),
		func(s oncall.Step) bool { return slices.ContainsFunc(s.To, oncall.IsPhone) })
	return rules
}

// whyStep returns why people are notified in a step, and the file and line that say so. The check goes down at at, and nothing suppresses
// that from start on.
func whyStep(c events.Catalog, check events.Check, at, start time.Time, s oncall.Step) (why, file string, line int) {
	if s.Wait > 0 {
		p, _ := c.Logins.Person(s.Name)
		why = fmt.Sprintf("%s after the first step, unless somebody acknowledges the outage", events.Span(s.Wait))
		return why, confdir.PersonFile(s.Name), p.Steps[s.Number-1].Line
	}
	var reasons []string
	var ruleLine int
	file = path.Join(confdir.AlertDir, s.Recipient.Address)
	if len(c.Checks[check].Recipients) > 0 {
		file = confdir.FileOf(c.Checks[check])
	}
	if a, ok := c.Alerts[check]; ok && len(a.Recipients) > 0 {
		file = "named by " + a.By
	} else if rule, _ := oncall.RulesOf(c, check); rule != nil {
		file = path.Join(confdir.InboundDir, a.By)
		ruleLine = rule.Line
	} else if ok && !a.Manual && len(c.Inbound[a.By].Recipients) > 0 {
		file = path.Join(confdir.InboundDir, a.By)
	}
	named := file
	rota := events.RotaOf(s.Recipient.Address)
	switch {
	case oncall.Replaces(&s):
		reasons = whyStandIn(c, check, &s)
	case rota == "":
	case s.Follows():
		reasons = append(reasons, fmt.Sprintf("next in the rota (%s)", rota))
		file = path.Join(confdir.AlertDir, s.Recipient.Address)
	case s.Shift == nil:
		reasons = append(reasons, fmt.Sprintf("there is no rota %s, so %s", rota, oncall.WithoutRota(c)))
	case len(s.Shift.People) == 0:
		reasons = append(reasons, fmt.Sprintf("nobody is on call (%s), so everybody in the rota is notified", rota))
		file = path.Join(confdir.OnCallDir, rota)
	default:
		r := c.Rotas[strings.ToLower(rota)]
		text := fmt.Sprintf("on call (%s)", rota)
		if s.HandOver {
			text = "comes " + text
		}
		if until := r.Shifts(s.Due, 1)[0].Until; !until.IsZero() {
			text += " until " + Nearby(until, at)
		}
		file = path.Join(confdir.OnCallDir, r.Name)
		if s.Shift.Turn != nil {
			text, line = text+Reason(s.Shift.Turn.Because), s.Shift.Turn.Line
		}
		reasons = append(reasons, text)
	}
	if file == named {
		line = ruleLine
	}
	if s.Shift != nil && !s.Follows() {
		reasons = append(reasons, oncall.ShiftChanges(s.Shift)...)
	}
	if s.Delay > 0 && !s.HandOver {
		reasons = append(reasons, fmt.Sprintf("after %s, unless somebody acknowledges the outage", events.Span(s.Delay)))
	}
	if _, ok := oncall.Due(s.Recipient, start); !ok {
		reasons = append(reasons, "the hours of all recipients are over, so they don't count")
	}
	if len(s.Recipient.When) > 0 && !s.HandOver && s.Due.After(start.Add(s.Delay)) {
		reasons = append(reasons, "when the hours in its file begin")
	}
	if len(reasons) == 0 && start.After(at) {
		reasons = append(reasons, "as soon as nothing suppresses the outage")
	}
	return cmp.Or(strings.Join(reasons, "; "), "at once"), file, line
}
