package editor

import (
	"cmp"
	"context"
	"encoding/json"
	"net"
	"net/url"
	"slices"
	"strings"
	"unicode"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/base/latin"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/internal/rules/sitelist"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Kind is a kind of form for a check.
type Kind string

// The kinds.
const (
	KindURL       Kind = "url"
	KindHost      Kind = "host"
	KindHeartbeat Kind = "heartbeat"
	KindText      Kind = "file" // for all that the others can't express
)

// Form is a check as people type it into fields. Nothing in it is validated: its file is.
type Form struct {
	Kind       Kind
	Host, Test string // empty: see Check

	URL     string
	Rules   []Rule
	Headers string // one in each line

	Insecure bool // any certificate is accepted

	Plugin, Port string

	Expect, Grace, ID string
	Zone              string // of Expect, unless that has no time of day

	Interval, Agree, Timeout, Retries, For, Recipients, Note string

	Text string // of KindText

	Group string // which the host joins; it is not in the file
}

// Rule is a condition of a web check.
type Rule struct {
	Field, Operator, Value string
	Warn                   bool
}

// Operators lists those of conditions.
func Operators() []string {
	return []string{"==", "!=", "<", "<=", ">", ">=", "in", "not in", "contains", "not contains", "matches", "not matches", "exists", "absent"}
}

// String returns the condition as a file has it. People forget the quotes around a text, so a value that can be nothing else gets them.
func (r Rule) String() string {
	value := r.Value
	if r.Operator == "exists" || r.Operator == "absent" {
		value = ""
	}
	textual := strings.HasPrefix(r.Field, "$") || r.Field == "body" || r.Field == "domain" || strings.HasPrefix(r.Field, "header ")
	if textual && value != "" && !strings.ContainsAny(value[:1], `"'[{`) && !strings.ContainsAny(r.Operator, "<>") && (r.Field[0] != '$' || !json.Valid([]byte(value))) {
		value = inQuotes(value)
	}
	return strings.TrimSpace(r.Field + " " + r.Operator + " " + value)
}

// Pasted returns the form with what people paste into its first field in the right places: a URL instead of a host, a host instead of a
// URL, a host with its port, a schedule with its time zone. A title such as "Home Assistant" becomes a name.
func (f Form) Pasted() Form {
	if f.Kind == KindHost && strings.Contains(f.Host, "://") {
		f.Kind, f.URL, f.Host = KindURL, f.Host, ""
	}
	if f.URL != "" && !f.IsList() {
		f.URL = completeURL(f.URL)
	}
	if events.ValidateGroup(f.Group) != nil {
		f.Group = cmp.Or(nameOf(f.Group), f.Group)
	}
	if host, port, err := net.SplitHostPort(f.Host); err == nil && f.Kind == KindHost && f.Port == "" {
		f.Host, f.Port = host, port
	}
	if events.ValidateTest(f.Test) != nil {
		f.Test = cmp.Or(nameOf(f.Test), f.Test)
	}
	if isLabel := f.Kind == KindHeartbeat && !strings.Contains(f.Host, "."); isLabel && events.ValidateHost(f.Host) != nil { // No node connects to it.
		f.Host = cmp.Or(nameOf(f.Host), f.Host)
	}
	return f.withZoneApart()
}

// completeURL gives an address its scheme, and its host the form that the DNS has.
func completeURL(address string) string {
	if !strings.Contains(address, "://") && address[0] != '/' {
		address = "https://" + address
	}
	if u, err := url.Parse(address); err == nil && events.ValidateHost(u.Hostname()) != nil {
		if ascii, ok := confdir.ASCIIHost(u.Hostname()); ok {
			return strings.Replace(address, u.Hostname(), ascii, 1)
		}
	}
	return address
}

// IsList reports whether the field for a URL has more than one plain address. Such a form is for AddList.
func (f Form) IsList() bool {
	if f.Kind != KindURL {
		return false
	}
	if confdir.HasWhiteSpace(f.URL) || strings.IndexAny(f.URL, `<"`) == 0 {
		return true
	}
	list, err := sitelist.Read(f.URL)
	return err != nil || len(list.Sites) > 1
}

// Sample returns the form of a list with one address that stands for all.
func (f Form) Sample() Form {
	f.URL = "https://www.example.com/"
	return f
}

// withZoneApart moves a time zone from the end of the schedule into its own field.
func (f Form) withZoneApart() Form {
	if i := strings.LastIndexByte(f.Expect, ' '); i > 0 && !lacksZone(f.Expect) && lacksZone(f.Expect[:i]) {
		f.Expect, f.Zone = strings.TrimSpace(f.Expect[:i]), f.Expect[i+1:]
	}
	return f
}

// lacksZone reports whether a schedule is valid, has a time of day, and names no time zone.
func lacksZone(schedule string) bool {
	_, err := confdir.ParseExpect(schedule+" UTC", "")
	return err == nil
}

// schedule returns the value of expect.
func (f Form) schedule() string {
	if f.Zone == "" || !lacksZone(f.Expect) {
		return f.Expect
	}
	return f.Expect + " " + f.Zone
}

// Check returns the names, with those filled in that follow from the other fields.
func (f Form) Check() events.Check {
	c := events.Check{Host: f.Host, Test: f.Test}
	if u, err := url.Parse(f.URL); err == nil && f.Kind == KindURL && f.URL != "" {
		c = events.Check{Host: cmp.Or(c.Host, u.Hostname()), Test: cmp.Or(c.Test, TestOfPath(u.Path))}
	}
	if f.Kind == KindHost && c.Test == "" {
		c.Test = strings.TrimSuffix(f.Plugin+"-"+f.Port, "-")
	}
	if ascii, ok := confdir.ASCIIHost(c.Host); ok && events.ValidateHost(c.Host) != nil {
		c.Host = ascii
	}
	return c
}

// TestOfPath returns a name for the web check of a path.
func TestOfPath(path string) string {
	words := strings.FieldsFunc(strings.ToLower(latin.Plain(path)), func(r rune) bool { return (r < 'a' || r > 'z') && (r < '0' || r > '9') })
	name := strings.Join(words, "-")
	return cmp.Or(name[:min(len(name), events.MaxTestLen)], "web")
}

// nameOf returns a title as a name: "ubersicht" for "Übersicht". It returns "" if a letter would be lost, as a Greek one would.
func nameOf(title string) string {
	words := strings.FieldsFunc(strings.ToLower(latin.Plain(title)), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	if name := strings.Join(words, "-"); events.ValidateTest(name) == nil {
		return name
	}
	return ""
}

// portOf returns the port of a URL; empty if it is none.
func portOf(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	return cmp.Or(u.Port(), map[string]string{"http": "80", "https": "443"}[u.Scheme])
}

// Named returns the form of a new check with a name that has the port, if another service of the host has the name that Check fills in.
// The same service keeps that name, so that it is refused instead of checked twice.
func (e *Editor) Named(ctx context.Context, who access.Person, f Form) Form {
	c, port := f.Check(), portOf(f.URL)
	if f.Kind != KindURL || f.Test != "" || port == "" || c.Validate() != nil {
		return f
	}
	stored, err := e.Get(ctx, who, c)
	other := &stored.Definition
	if file := FileIn(err); file != nil && file.Definition != nil {
		other = file.Definition
	} else if err != nil {
		return f
	}
	run, _ := other.Unwrap()
	if portOf(urlOf(run)) != port {
		f.Test = c.Test[:min(len(c.Test), events.MaxTestLen-len("-65535"))] + "-" + port
	}
	return f
}

// MayGetAnyZone reports whether a time zone would change nothing: the form has none, and no time of day yet.
func (f Form) MayGetAnyZone() bool { return f.Zone == "" && !lacksZone(f.Expect) }

// File returns the check's file. No field can add a key to it.
func (f Form) File() string {
	var b lines
	switch f.Kind {
	case KindText:
		return f.Text
	case KindURL:
		b.key("url", f.URL)
		if f.Insecure {
			b.key("insecure", "true")
		}
		b.headers(f.Headers)
		b.rules("assert", f.Rules, false)
		b.rules("warn", f.Rules, true)
	case KindHost:
		if f.Plugin != f.Check().Test {
			b.key("plugin", f.Plugin)
		}
		if f.Port != "" { // -p means something else to check_ping.
			b.list("args", []string{"--port", f.Port})
		}
	case KindHeartbeat:
		b.key("expect", f.schedule())
		b.key("grace", f.Grace)
		b.key("id", f.ID)
	}
	b.key("interval", f.Interval)
	b.key("timeout", f.Timeout)
	b.key("retries", f.Retries)
	b.key("agree", f.Agree)
	b.key("for", f.For)
	b.list("recipients", strings.FieldsFunc(f.Recipients, func(r rune) bool { return r == ',' || r == ' ' }))
	b.key("note", f.Note)
	return b.String()
}

// lines writes YAML as people do.
type lines struct{ strings.Builder }

func (b *lines) key(key, value string) {
	if value != "" {
		b.WriteString(key + ": " + Scalar(value) + "\n")
	}
}

// list writes words in one line.
func (b *lines) list(key string, words []string) {
	if len(words) == 0 {
		return
	}
	if key == "recipients" && slices.Equal(words, []string{setting.None}) {
		b.key(key, setting.None)
		return
	}
	words = slices.Clone(words)
	for i, w := range words {
		if bare := strings.TrimLeft(w, "-"); strings.ContainsAny(w, ",[]{}: ") || Scalar(bare) != bare {
			words[i] = inQuotes(w)
		}
	}
	b.WriteString(key + ": [" + strings.Join(words, ", ") + "]\n")
}

func (b *lines) headers(text string) {
	head := "headers:\n"
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(line, ":")
		if strings.TrimSpace(line) != "" {
			b.WriteString(head + "  " + Scalar(strings.TrimSpace(name)) + ": " + Scalar(strings.TrimSpace(value)) + "\n")
			head = ""
		}
	}
}

func (b *lines) rules(key string, all []Rule, warn bool) {
	head := key + ":\n"
	for _, r := range all {
		if r.Warn == warn && r.Field+r.Value != "" {
			b.WriteString(head + "  - " + Scalar(r.String()) + "\n")
			head = ""
		}
	}
}

// Scalar returns a text as a value in YAML: in quotes only if it needs them.
func Scalar(s string) string {
	plain := s != "" && (s[0] == '$' || s[0] == '/' || 'a' <= s[0]|0x20 && s[0]|0x20 <= 'z' || '0' <= s[0] && s[0] <= '9') &&
		!strings.Contains(s+" ", ": ") && !strings.Contains(s, " #") && !strings.HasSuffix(s, " ") && !strings.EqualFold(s, "null") &&
		!strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r > '~' })
	if plain {
		return s
	}
	return inQuotes(s)
}

// inQuotes returns a string of JSON, which is one of YAML, too.
func inQuotes(s string) string {
	var b strings.Builder
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	_ = enc.Encode(s) // A string can always be encoded.
	return strings.TrimSpace(b.String())
}
