package inbound

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// DefaultExpire is how long an alert of a sender that repeats stays open without a repetition.
const DefaultExpire = 24 * time.Hour

// longestKey is the length in bytes above which a hash stands for the identity of an alert.
const longestKey = 128

// Message is what one request says.
type Message struct {
	ID      string // the identity of its only alert, for the reply
	Repeats bool   // the sender repeats what still fires
	Lost    string // what is missing of it, and why; empty: nothing
	Ignored string // the names of its fields that have no meaning

	Elsewhere string // what Missed has said, for the reply

	reports []alert.Report
	oldKey  string // of a script's alert: the key that releases up to 0.4 gave it
	scope   scope  // nil: the reports name their alerts themselves

	unclear     string
	endsByTitle bool // it is in another tool's words, whose title may differ from the firing's

	namesHost bool // a script has named the host of its alert, so host_labels don't count
}

// Reports returns the message as a sender's reports.
func (m Message) Reports(from events.Inbound) []alert.Report {
	expire := from.Expire.Duration()
	if expire == 0 && m.Repeats && !from.Forever {
		expire = DefaultExpire
	}
	all := slices.Clone(m.reports)
	for i := range all {
		r := &all[i]
		r.Sender, r.Key = from.Name, storedKey(r.Key)
		if r.Action == alert.Fire {
			m.label(r, &from)
			r.Host, r.Expire = cmp.Or(r.Host, from.Name), expire
		}
		if r.Test {
			r.Expire = from.For.Duration() + testLasts
		}
		if r.Action == alert.Acknowledge {
			r.By = cmp.Or(oneLine(r.By, longestKey), from.Name)
		}
	}
	return all
}

// Size returns how many alerts the request names.
func (m Message) Size() int { return len(m.reports) }

// Ends reports whether the request says that something is resolved.
func (m Message) Ends() bool {
	return slices.ContainsFunc(m.reports, func(r alert.Report) bool { return r.Action == alert.Resolve })
}

func storedKey(key string) string {
	if events.CleanText(key, longestKey) != key {
		return hash(key)
	}
	return key
}

func hash(s string) string {
	sum := sha256.Sum256([]byte(s))
	return hex.EncodeToString(sum[:16])
}

// firing is an alert in the sender's words.
type firing struct {
	key, name, title, description, severity string
	hosts                                   []string // where else its host may stand, if no label has it
	labels                                  fields
	links                                   []events.AlertLink

	vendor []events.AlertLabel // the vendor's fields that count as labels
	linked []events.AlertLabel // the labels that have become links
	isTest bool
}

// stateInTitle matches what tools put before a title. It would be untrue in the notification about the end.
var stateInTitle = regexp.MustCompile(`^(\[FIRING:[^]]*\]|Problem:) *`)

func (f firing) report() alert.Report {
	title := oneLine(stateInTitle.ReplaceAllString(f.title, ""), events.MaxAlertTitle)
	name := oneLine(cmp.Or(f.name, f.labels["alertname"]), events.MaxAlertTitle)
	a := events.Alert{Title: cmp.Or(title, name, "alert"), Description: strings.TrimSpace(f.description), Severity: oneLine(f.severity, longestKey), Links: f.links}
	for _, label := range slices.Sorted(maps.Keys(f.labels)) {
		switch value := f.labels[label]; {
		case value == "" || strings.HasPrefix(label, "__"): // Grafana has such labels for itself.
		case strings.Contains(value, "\n") && len(a.Description) < events.MaxAlertDescription:
			a.Description = strings.TrimSpace(a.Description + "\n\n" + label + ":\n" + value)
		case len(a.Labels) < events.MaxAlertLabels:
			a.Labels = append(a.Labels, events.AlertLabel{Name: oneLine(label, events.MaxAlertLabel), Value: oneLine(value, events.MaxAlertLabel)})
		}
	}
	r := alert.Report{Key: f.key, Action: alert.Fire, Name: cmp.Or(name, a.Title), Alert: *a.Tidied()}
	r.Alert.Fields = f.unlisted(r.Alert.Labels)
	r.Warning = isWarning(a.Severity)
	r.Test = f.isTest || f.isOlderTest()
	for _, text := range append([]string{f.labels["host"], f.labels["instance"]}, f.hosts...) {
		r.Host = cmp.Or(r.Host, hostIn(text))
	}
	return r
}

func isWarning(severity string) bool {
	return slices.Contains([]string{"warning", "info", "none", "p4", "p5"}, strings.ToLower(severity))
}

// link adds a link, unless it has no address or is there already.
func (f *firing) link(text, address string) {
	if address != "" && len(f.links) < 4*events.MaxAlertLinks && !slices.ContainsFunc(f.links, func(l events.AlertLink) bool { return l.URL == address }) {
		f.links = append(f.links, events.AlertLink{Text: cmp.Or(oneLine(text, events.MaxAlertLabel), "Link"), URL: address})
	}
}

// linksAmongLabels turns the details that are addresses into links. The host may be an address, too.
func (f *firing) linksAmongLabels() {
	for _, label := range slices.Sorted(maps.Keys(f.labels)) {
		if value := f.labels[label]; label != "host" && label != "instance" && isAddress(value) {
			f.link(label, value)
			f.linked = append(f.linked, labelOf(label, value))
			delete(f.labels, label)
		}
	}
}

var isAddress = regexp.MustCompile(`^https?://\S+$`).MatchString

// hostIn returns the host in a name, in HOST:PORT or in a URL; empty if there is no valid one.
func hostIn(text string) string {
	host := strings.TrimSpace(text)
	if _, err := netip.ParseAddr(host); err != nil {
		if !strings.Contains(host, "://") {
			host = "//" + host
		}
		u, err := url.Parse(host)
		if err != nil {
			return ""
		}
		host = strings.TrimSuffix(u.Hostname(), ".")
	}
	if events.ValidateHost(host) != nil {
		return ""
	}
	return host
}

func oneLine(s string, most int) string {
	return events.CleanText(strings.Join(strings.Fields(events.Cut(s, 8*most)), " "), most)
}
