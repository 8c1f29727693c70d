package confdir

import (
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// InboundDir has a file for each tool that sends alerts.
const InboundDir = "inbound.d"

// minExpire is the shortest time after which an alert expires.
const minExpire = 10 * time.Second

var inboundKeys = []string{"recipients", "key", "expire", "host_labels", "rules", "for"}

func inboundFile(name string) string { return InboundDir + "/" + name }

// InboundKey returns the key that stands in a sender's file itself; it is empty if there is none. Only its hash is published.
func InboundKey(fsys fs.FS, name string) events.SecretValue {
	r := &reader{fsys: fsys}
	data, edited, _ := r.read(inboundFile(name))
	_, key, _ := parseInbound(data, r.mode(inboundFile(name)), name, edited)
	return key
}

func (r *reader) inbound() {
	if !r.isDir(InboundDir, true) {
		return
	}
	for _, name := range r.list(InboundDir) {
		file := inboundFile(name)
		if events.ValidateTest(name) != nil {
			r.report(file, quoted(name)+" is no name of a sender", "name the file with lower-case letters, digits, - and _, without an extension, such as prometheus")
			continue
		}
		if len(r.snapshot.Inbound) == events.MaxInbound {
			r.report(InboundDir, fmt.Sprintf("has more than %d files", events.MaxInbound), "let several tools use one file")
			return
		}
		data, edited, ok := r.read(file)
		if !ok {
			continue
		}
		in, _, problems := parseInbound(data, r.mode(file), name, edited)
		r.problems = append(r.problems, problems...)
		if len(problems) == 0 {
			r.snapshot.Inbound = append(r.snapshot.Inbound, in)
		}
	}
}

// parseInbound reads a file in inbound.d. No problem quotes the key.
func parseInbound(data []byte, mode fs.FileMode, name string, edited time.Time) (in events.Inbound, key events.SecretValue, _ Problems) {
	l := &lines{file: inboundFile(name), secret: true}
	in = events.Inbound{Name: name, Edited: edited}
	for _, f := range l.fields(data, inboundKeys) {
		switch f.key {
		case "recipients":
			in.Recipients, in.NoRecipients = setting.ReadRecipients(settingValue{l, f})
		case "key":
			key = l.inboundKey(f, mode, &in)
		case "host_labels":
			in.HostLabels = l.hostLabels(f)
		case "rules":
			in.Rules = l.rules(f)
		case "for":
			in.For = l.duration(f, setting.ForExample, 0, events.MaxFor, 0)
		case "expire":
			in.Forever = !f.list && slices.Contains([]string{"never", Off}, strings.ToLower(f.vals[0].text))
			if !in.Forever {
				in.Expire = l.duration(f, "24h or never", minExpire, events.MaxRemind, 0)
			}
		}
	}
	l.fitsAlerts(&in)
	return in, key, l.problems
}

// inboundKey reads the name of a secret, or a key that stands in the file, which it returns.
func (l *lines) inboundKey(f field, mode fs.FileMode, in *events.Inbound) (key events.SecretValue) {
	text := strings.TrimSpace(l.word(f))
	switch err := beat.ValidateID(text); {
	case text == "":
	case byName.FindString(text) == text:
		in.Secret = strings.Join(l.named(nil, f.key, f.line, text), "")
	case strings.Contains(text, "{{"):
		l.report(f.line, "key: this placeholder doesn't work here", `write only "{{secret.NAME}}", or the key itself`)
	case strings.ContainsAny(text, "/ "):
		l.report(f.line, "key: has a slash or a space", "write only the key, without an address and without the word GenieKey")
	case err != nil:
		l.report(f.line, "key: "+strings.TrimSuffix(err.Error(), ", with one / at most"), "write the key that the sender has, or remove the line to get a new one")
	case mode.Perm()&tooOpen != 0:
		l.report(f.line, fmt.Sprintf("mode %#o is too open for a key", mode.Perm()), orByName)
	default:
		in.KeyHash, key = beat.HashID(text), events.NewSecretValue(text)
	}
	return key
}

// keepInbound is Keep for inbound.d.
func keepInbound(old, fresh []events.Inbound, problems Problems) []events.Inbound {
	bad := slices.DeleteFunc(slices.Clone(old), func(in events.Inbound) bool { return !problems.Cover(inboundFile(in.Name)) })
	all := overlaid(bad[:min(len(bad), events.MaxInbound-len(fresh))], fresh, inboundName)
	if len(all) == 0 {
		return nil
	}
	return all
}

func inboundName(in events.Inbound) string { return in.Name }

// inbound lists what in inbound.d can never work.
func (f *flaws) inbound() {
	owners := map[[2]string]string{}
	for _, name := range slices.Sorted(maps.Keys(f.catalog.Inbound)) {
		in, file := f.catalog.Inbound[name], inboundFile(name)
		f.missingRecipients(file, 0, in.Recipients)
		for n := range in.Rules {
			f.missingRecipients(file, in.Rules[n].Line, in.Rules[n].Recipients)
		}
		f.unheard(in)
		f.rules(&in)
		if in.Secret != "" {
			f.secrets(file, []string{in.Secret}, "its alerts are refused")
		}
		if key := [2]string{in.Secret, in.KeyHash}; owners[key] != "" {
			f.report(file, "key: "+owners[key]+" has the same key, so the older file gets the alerts of both", "give each file its own key")
		} else if in.Secret+in.KeyHash != "" {
			owners[key] = file
		}
	}
}

func (f *flaws) missingRecipients(file string, line int, recipients []string) {
	for _, r := range recipients {
		if message, remedy := missing(f.catalog, r); message != "" {
			f.reportLine(file, line, "recipients: "+message, remedy)
		}
	}
}

const writeRecipients = `write recipients into it ("recipients: none" if nobody is wanted)`

// unheard reports a sender whose alerts may reach nobody. The operators get what no other file takes.
func (f *flaws) unheard(in events.Inbound) {
	all, file := f.catalog.Recipients, inboundFile(in.Name)
	every := func(patterns []string) bool { return len(patterns) == 0 || slices.Contains(patterns, "*") }
	switch {
	case len(f.catalog.Operators()) > 0, in.NoRecipients:
	case len(in.Recipients)+len(all) == 0 && len(in.Everybody()) > 0:
		f.report(file, "nobody is notified of the alerts that no rule matches", writeRecipients+", or create a file in "+AlertDir)
	case len(in.Recipients)+len(all) == 0:
		f.report(file, "nobody is notified of its alerts", writeRecipients+", or create a file in "+AlertDir)
	case len(in.Recipients) == 0 && !slices.ContainsFunc(all, func(r events.Recipient) bool { return every(r.Hosts) && every(r.Tests) }):
		f.report(file, "nobody is notified of its alerts about other hosts and tests than "+AlertDir+" names, because there are no operators",
			writeRecipients+", or \"operator: true\" into a file in "+AlertDir)
	}
}

// getsAlerts reports whether a sender names a recipient.
func (f *flaws) getsAlerts(recipient string) bool {
	for _, in := range f.catalog.Inbound {
		if slices.ContainsFunc(in.Everybody(), func(r string) bool { return events.SameRecipient(r, recipient) }) {
			return true
		}
	}
	return false
}

// anyHostMayCome reports whether alert.d decides about the alerts of a sender. They may be about hosts that have no check.
func (f *flaws) anyHostMayCome() bool {
	for _, in := range f.catalog.Inbound {
		if len(in.Recipients) == 0 && !in.NoRecipients {
			return true
		}
	}
	return false
}
