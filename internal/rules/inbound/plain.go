package inbound

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// plain is one alert as a script sends it, or as a tool that was set up for the formatted webhook of Grafana OnCall does.
type plain struct {
	Status      text   `json:"status"`
	ID          text   `json:"id"`
	Host        text   `json:"host"`
	Title       text   `json:"title"`
	Description text   `json:"description"`
	Severity    text   `json:"severity"`
	Labels      fields `json:"labels"`
	URL         text   `json:"url"`

	State    text `json:"state"`
	UID      text `json:"alert_uid"`
	Message  text `json:"message"`
	Upstream text `json:"link_to_upstream_details"`
	Image    text `json:"image_url"`
}

var (
	plainFields  = []string{"id", "status", "host", "title", "description", "severity", "labels", "url"}
	onCallFields = []string{"alert_uid", "message", "link_to_upstream_details", "image_url"}
	// states are the values of the field state that we understand. Other tools have that field, too, so another value is no mistake.
	states = map[string]alert.Action{
		"alerting": alert.Fire, "firing": alert.Fire, "ok": alert.Resolve, "resolved": alert.Resolve, "acknowledged": alert.Acknowledge,
		"no_data": alert.Fire,
	}
	statuses = map[string]alert.Action{"firing": alert.Fire, "resolved": alert.Resolve, "acknowledged": alert.Acknowledge}
)

// The states of Grafana's older alerts in which a rule neither fires nor is well.
const (
	statePaused  = "paused"
	statePending = "pending"
)

// stateAction returns what the field state says; empty if nothing.
func (p *plain) stateAction() alert.Action {
	if p.isIn(statePaused) {
		return alert.Resolve
	}
	return states[strings.ToLower(string(p.State))]
}

// isIn reports whether an alert is in a state of Grafana. A script, which has our own fields, may mean a job that is stuck.
func (p *plain) isIn(state string) bool {
	hasOurFields := cmp.Or(p.ID, p.Host, p.Description, p.Severity, p.URL) != "" || len(p.Labels) > 0
	isScript := p.Status != "" || p.UID == "" && hasOurFields
	return !isScript && strings.EqualFold(string(p.State), state)
}

// readPlain reads one alert. Without an id, host and title are its identity.
func readPlain(body []byte) (Message, error) {
	p, err := decode[plain](body)
	if err != nil {
		return Message{}, err
	}
	if p.ID == "" && p.UID == "" && p.Title == "" {
		return Message{}, errors.New(`want "title" or "id", or the "alerts" of Alertmanager or Grafana`)
	}
	byStatus, byState := statuses[strings.ToLower(string(p.Status))], p.stateAction()
	if p.Status != "" && byStatus == "" {
		return Message{}, errors.New("status: want firing, acknowledged or resolved")
	}
	action := cmp.Or(byStatus, byState, alert.Fire)
	byTitle := hash(strings.ToLower(string(p.Host)) + "\n" + string(p.Title))
	r := p.report(cmp.Or(string(p.ID), string(p.UID), byTitle), action)
	if p.isIn(statePending) {
		return Message{ID: r.Key}, nil
	}
	if p.isIn(statePaused) {
		r.Reason = "has paused it"
	}
	oldKey := r.Key
	if p.Title != "" { // Releases up to 0.4 ignored alert_uid.
		oldKey = cmp.Or(string(p.ID), byTitle)
	}
	m := Message{ID: r.Key, reports: []alert.Report{r}, oldKey: oldKey, scope: scriptScope{}, namesHost: hostIn(string(p.Host)) != ""}
	m.endsByTitle = r.Key == byTitle && byStatus == "" && byState == alert.Resolve && r.Reason == ""
	m.noteIgnored(body, byState == action, byStatus != "" || byState != "")
	return m, nil
}

func (p *plain) report(key string, action alert.Action) alert.Report {
	f := firing{
		key: key, name: string(p.ID), title: string(p.Title), description: string(cmp.Or(p.Description, p.Message)),
		severity: cmp.Or(string(p.Severity), p.Labels["severity"]), labels: p.Labels,
	}
	f.link("", string(p.URL))
	f.link("Source", string(p.Upstream))
	f.link("Image", string(p.Image))
	r := f.report()
	r.Host = cmp.Or(hostIn(string(p.Host)), r.Host)
	named := cmp.Or(string(p.Host), p.Labels["host"], p.Labels["instance"])
	switch {
	case p.ID == "" && p.UID == "" && p.Host != "": // The key has the host.
	case r.Host == "" && named != "": // No valid name, but it tells machines apart.
		r.Member = hash(strings.ToLower(named))
	default:
		r.Member = strings.ToLower(r.Host)
	}
	if action != alert.Fire {
		labels := events.Alert{Labels: r.Alert.Labels, Fields: r.Alert.Fields} // The sender's host_labels may name one of them.
		return alert.Report{Key: key, Member: r.Member, Action: action, Alert: labels}
	}
	return r
}

var (
	isNameOfState  = regexp.MustCompile(`(?i)state|status|resolved|recover|^(event_?|alert_?|notification_?|message_?)?(type|action)$|^event$`).MatchString
	isValueOfState = regexp.MustCompile(
		`(?i)^(ok|up|down|resolved?|recover(y|ed)?|clos(e|ed)|clear(ed)?|normal|healthy|success|alerting|alarm|firing|problem|trigger(ed)?)$`).MatchString
)

// noteIgnored names the fields that a plain alert doesn't have. A mistyped host or severity would otherwise go unnoticed, and a recovery
// in another tool's words would count as a firing.
func (m *Message) noteIgnored(body []byte, stateCounts, saysAction bool) {
	all, _ := decode[fields](body) // It was read before.
	maps.DeleteFunc(all, func(name, _ string) bool {
		name = strings.ToLower(name)
		return slices.Contains(plainFields, name) || slices.Contains(onCallFields, name) || name == "state" && stateCounts
	})
	if len(all) == 0 {
		return
	}
	names := slices.Sorted(maps.Keys(all))
	m.Ignored = events.CleanText(strings.Join(names, ", "), events.MaxAlertLabel)
	i := slices.IndexFunc(names, func(name string) bool { return isNameOfState(name) || isValueOfState(all[name]) })
	if i >= 0 && !saysAction {
		m.unclear = fmt.Sprintf("its field %q looks like a state, but is ignored, so a recovery counts as a firing", events.Excerpt(names[i]))
	}
}

// Hint returns what the reply says about a host without the alert, and about the fields that were ignored; empty if nothing.
func (m Message) Hint() string {
	var hints []string
	if m.Elsewhere != "" {
		hints = append(hints, m.Elsewhere)
	}
	if m.Ignored != "" {
		hints = append(hints, "ignored "+m.Ignored+"; the fields are "+strings.Join(plainFields, ", "))
	}
	return strings.Join(hints, "; ")
}

// Unclear says why an accepted message may not have done what its sender meant; empty if there is no sign of that. The reports
// are what Addressed has made of it.
func (m Message) Unclear(reports []alert.Report, k alert.Known) string {
	if _, isGroup := m.scope.(groupScope); isGroup {
		return cmp.Or(m.missedBySlash(reports, k), m.unclear)
	}
	if m.endsByTitle && len(k.Alerts) == 0 {
		return `its "state" ends an alert, but it has no id, and no alert has its title`
	}
	return m.unclear
}
