package imports

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
	"github.com/dmonitor/dmonitor/internal/confdir"
)

// probeAlert is an alerting rule that fires when a probe has failed for some time.
type probeAlert struct {
	selector []rule // keeps the targets that the alert is about
	wait     time.Duration
}

var (
	failedProbe  = pattern.Lazy(`(?s)^[\s(]*probe_success\s*(?:\{(.*)\})?\s*(?:==\s*0|<=\s*0|!=\s*1|<\s*1)[\s)]*$`)
	labelMatcher = pattern.Lazy(`^(\w+)\s*(=~|!~|!=|=)\s*("(?:[^"\\]|\\.)*"|'[^'"]*')\s*(?:,\s*|$)`)
)

// readAlerts reads the rules about failed probes in rule_files.
func (p *prometheus) readAlerts(files *tree) {
	for _, name := range files.texts() {
		p.list("rules, of which only the wait after a failed probe is converted (add limits for times and certificates)", name)
		for _, file := range p.read(name, p.at(files), "rule_files") {
			for _, group := range file.get("groups").items() {
				for _, t := range group.get("rules").items() {
					p.readAlert(t)
				}
			}
		}
	}
}

func (p *prometheus) readAlert(t *tree) {
	if !t.has("alert") || !strings.Contains(t.str("expr"), "probe_success") {
		return
	}
	name := "alert " + t.str("alert")
	selector, ok := parseFailedProbe(t.str("expr"))
	wait, err := confdir.ParseDuration(cmp.Or(t.str("for"), "0s"))
	if !ok || err != nil {
		p.addDifference(p.at(t), name, `this rule is not converted; write how long it let a probe fail as "for" into its checks`)
		return
	}
	p.alerts = append(p.alerts, probeAlert{selector: selector, wait: wait})
	if t.has("keep_firing_for") {
		p.addDifference(p.at(t), name, "its keep_firing_for is not converted: dmonitor ends an outage at once, so the next failure can notify again. "+
			"A lower DMONITOR_FLAPPING limits that")
	}
	severity := strings.ToLower(t.str("labels", "severity"))
	if slices.Contains([]string{"warning", "warn", "info", "low", "minor", "ticket", "none"}, severity) {
		p.addDifference(p.at(t), name, `its severity was %s, but a failed check is an outage; if it woke nobody, give its checks "recipients" of their own`, severity)
	}
}

// parseFailedProbe reads an expression such as probe_success{job="web"} == 0. Ok is false for any other kind.
func parseFailedProbe(expression string) (selector []rule, ok bool) {
	whole := failedProbe().FindStringSubmatch(expression)
	if whole == nil {
		return nil, false
	}
	for rest := strings.TrimSpace(whole[1]); rest != ""; {
		m := labelMatcher().FindStringSubmatch(rest)
		if m == nil {
			return nil, false
		}
		r, err := matcherRule(m[1], m[2], m[3])
		if err != nil {
			return nil, false
		}
		selector = append(selector, r)
		rest = rest[len(m[0]):]
	}
	return selector, true
}

// matcherRule returns the rule that keeps the targets whose label matches.
func matcherRule(label, operator, quoted string) (rule, error) {
	value, err := strconv.Unquote(`"` + quoted[1:len(quoted)-1] + `"`)
	if err != nil {
		return rule{}, err
	}
	if !strings.HasSuffix(operator, "~") {
		value = regexp.QuoteMeta(value)
	}
	r := rule{action: "keep", sources: []string{label}}
	if strings.HasPrefix(operator, "!") {
		r.action = "drop"
	}
	r.regex, err = regexp.Compile("^(?s:" + value + ")$")
	return r, err
}

func (a probeAlert) covers(labels map[string]string) bool {
	return !slices.ContainsFunc(a.selector, func(r rule) bool { return !r.apply(labels) })
}

// untilFiring returns how long the probe of a target fails before its first alert fires.
func (p *prometheus) untilFiring(c *check, labels map[string]string) time.Duration {
	if len(p.alerts) == 0 {
		c.louder(noiseNoRules)
		return 0
	}
	var waits []time.Duration
	for _, a := range p.alerts {
		if a.covers(labels) {
			waits = append(waits, a.wait)
		}
	}
	if len(waits) == 0 {
		c.differs(`no converted rule is about this target, so dmonitor notifies at once; write "for", or "recipients: none"`)
		return 0
	}
	if slices.Min(waits) != slices.Max(waits) {
		c.louder(noiseShortest)
	}
	return slices.Min(waits)
}
