package editor

import (
	"cmp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/plaintext"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins"
)

// FormOf returns the form for a check's file. If the fields would lose anything, even a comment, the form is the text itself.
func FormOf(c events.Check, text string) Form {
	asText := Form{Kind: KindText, Host: c.Host, Test: c.Test, Text: text}
	parsed, problems := confdir.ParseCheckText(c, []byte(text), confdir.Defaults{Agree: 1})
	if len(problems) > 0 || strings.Contains("\n"+text, "\n#") || strings.Contains(text, " #") {
		return asText
	}
	v := parsed.Values
	f := Form{
		Kind: KindHost, Host: c.Host, Test: c.Test, URL: v["url"], Expect: v["expect"], Grace: v["grace"], ID: v["id"],
		Interval: v["interval"], Agree: v["agree"], Timeout: v["timeout"], Retries: v["retries"], For: v["for"], Note: v["note"],
		Recipients: strings.Join(setting.RecipientWords(parsed.Recipients, parsed.NoRecipients), ", "),
	}
	switch {
	case f.URL != "":
		f.Kind = KindURL
		f.readWeb(parsed.Args)
	case f.Expect != "":
		f.Kind = KindHeartbeat
		f.For = "" // That form has no such field, so a line "for: 0" needs the text.
		f.Retries = ""
		f = f.withZoneApart()
	default:
		f.Plugin = parsed.Plugin
		if len(parsed.Args) == 2 {
			f.Port = parsed.Args[1]
		}
	}
	again, problems := confdir.ParseCheckText(c, []byte(f.File()), confdir.Defaults{Agree: 1})
	if len(problems) > 0 || !again.Equal(&parsed.Definition) || len(again.Lines) != len(parsed.Lines) {
		return asText
	}
	return f
}

func (f *Form) readWeb(args []string) {
	for _, arg := range args {
		switch key, value, _ := strings.Cut(arg, "="); key {
		case "--insecure":
			f.Insecure = true
		case "--header":
			f.Headers += value + "\n"
		case "--assert", "--warn":
			f.Rules = append(f.Rules, ruleOf(value, key == "--warn"))
		}
	}
}

// ruleOf cuts a condition at its first operator outside of brackets.
func ruleOf(condition string, warn bool) Rule {
	depth := 0
	for i, c := range condition {
		depth += strings.Count("[(", string(c)) - strings.Count("])", string(c))
		for _, op := range Operators() {
			if value, ok := strings.CutPrefix(condition[i:]+" ", " "+op+" "); ok && depth == 0 {
				return Rule{condition[:i], op, strings.TrimSpace(value), warn}
			}
		}
	}
	return Rule{Field: condition, Operator: "==", Warn: warn} // FormOf notices that this is another condition.
}

// Settings returns what a file says, as far as the cluster knows it, in the form of a file. Comments are lost, defaults are filled in, and
// whatever may be secret is masked.
func (f *File) Settings() string {
	d := f.Definition
	if d == nil {
		return "off: true\n"
	}
	var b lines
	run, secrets := d.Unwrap()
	shown, _, _ := run.Restricted().Shown() // That masks more.
	switch {
	case beat.Is(run):
		b.options(slices.DeleteFunc(shown.Args, func(arg string) bool { return strings.HasPrefix(arg, "--id=") }))
	case run.Plugin == events.WebPlugin:
		b.options(slices.DeleteFunc(shown.Args, func(arg string) bool { return strings.HasPrefix(arg, "--host=") }))
	default:
		b.key("plugin", shown.Plugin)
		b.list("args", shown.Args)
		b.list("secrets", secrets)
	}
	for _, s := range setting.All {
		if s.List {
			b.list(s.Key, s.Words(d))
		} else {
			b.key(s.Key, strings.Join(s.Words(d), ""))
		}
	}
	return b.String()
}

// options writes the arguments of a reserved plugin as the keys that they were made of.
func (b *lines) options(args []string) {
	indent, last := "", ""
	for _, arg := range args {
		key, value, _ := strings.Cut(strings.TrimPrefix(arg, "--"), "=")
		section, item := key, "  - "+Scalar(value)
		switch key {
		case "step":
			if indent == "" {
				b.WriteString("steps:\n")
			}
			method, path, _ := strings.Cut(value, " ")
			b.key("  - "+strings.ToLower(method), path)
			indent, last = "    ", ""
			continue
		case "header":
			name, text, _ := strings.Cut(value, ": ")
			section, item = "headers", "  "+Scalar(name)+": "+Scalar(text)
		case "assert", "warn":
		default:
			b.key(indent+key, cmp.Or(value, "true"))
			continue
		}
		if section != last {
			b.WriteString(indent + section + ":\n")
		}
		b.WriteString(indent + item + "\n")
		last = section
	}
}

// BeatAddress returns where the job of a heartbeat check with its own id reports; empty for any other text.
func (e *Editor) BeatAddress(c events.Check, text string) string {
	parsed, _ := confdir.ParseCheckText(c, []byte(text), e.o.Defaults)
	if id := parsed.Values["id"]; id != "" {
		return e.o.BeatsURL() + beat.PingPath + id
	}
	return ""
}

// Defaults returns what applies where a text says nothing.
func (e *Editor) Defaults() events.Definition {
	parsed, _ := confdir.ParseCheckText(events.Check{Host: "host", Test: "ping"}, nil, e.o.Defaults)
	return parsed.Definition
}

// Plugin is an included plugin.
type Plugin = plugins.About

// Plugins lists the plugins that editors can use.
func Plugins() []Plugin { return plugins.All() }

// Exported returns the file for a stored check. That of a paused one switches it off.
func Exported(c store.Check) string {
	if c.Pause == nil {
		return c.Text
	}
	var text strings.Builder
	text.WriteString("# Paused by " + c.Pause.By + ". To run it, remove these two lines and the # before the others.\noff: true\n")
	for line := range strings.Lines(string(plaintext.Of([]byte(c.Text)))) {
		text.WriteString("#" + strings.TrimSuffix(line, "\n") + "\n")
	}
	return text.String()
}

// Zone returns the time zone of a schedule that names none.
func (e *Editor) Zone() string { return cmp.Or(e.o.Defaults.Zone, "UTC") }
