package confdir

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml/ast"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// channelKeys are the keys in the file of a channel's recipient.
var channelKeys = append(slices.Clone(recipientKeys), "url", "settings")

// Limits of a channel's settings.
const (
	maxSettings   = 64
	maxSettingLen = 8 << 10  // bytes of a value; a private key is some 4 KiB
	maxSecret     = 40 << 10 // bytes of all: encrypted, they must fit events.Recipient, or no node gets any of this node's configuration
	tooOpen       = fs.FileMode(0o037)
)

// orByName is the remedy for a file that is too open for the secret in it.
const orByName = "chmod 0640, and chgrp dmonitor so that the service can read it; or move the secret to " + SecretsDir + `/NAME, and write "{{secret.NAME}}"`

// channel reads the folder of one notification channel.
func (r *reader) channel(channel string, seen map[string]string) {
	dir := path.Join(AlertDir, channel)
	if err := events.ValidateChannel(channel); err != nil {
		remedy := "want the name of a notification channel, such as " + AlertDir + "/slack"
		if lower := strings.ToLower(channel); events.ValidateChannel(lower) == nil {
			remedy = "rename it to " + lower
		}
		r.report(dir, err.Error(), remedy)
		return
	}
	for _, name := range r.list(dir) {
		recipient := channel + "/" + name
		if err := events.ValidateRecipient(recipient); err != nil {
			remedy := ""
			switch {
			case events.ValidateRecipient(name) == nil:
				remedy = "the file of a mail address belongs into " + AlertDir + " itself"
			case strings.Contains(name, "."):
				remedy = "the file has no extension; rename or remove it"
			}
			r.report(path.Join(dir, name), err.Error(), remedy)
			continue
		}
		r.recipient(recipient, seen)
	}
}

// parseChannelRecipient reads the file of a channel's recipient. Mode is the mode of the file. No problem quotes a secret.
func parseChannelRecipient(file string, data []byte, mode fs.FileMode, name, zone string, edited time.Time) (events.Recipient, events.ChannelSettings, Problems) {
	l := &lines{file: file, secret: true, zone: zone}
	var s events.ChannelSettings
	var others []field
	var names []string
	secretAt, clearAt := 0, 0
	for _, f := range l.fields(data, channelKeys) {
		switch f.key {
		case "url":
			s.URL = l.url(f)
			names = l.named(names, f.key, f.line, s.URL)
		case "settings":
			s.Values = l.settings(f)
			for _, e := range f.entries {
				names = l.named(names, "settings: "+l.quoted(e.key), e.line, e.value.text)
			}
		default:
			others = append(others, f)
			continue
		}
		secretAt, clearAt = cmp.Or(secretAt, f.line), cmp.Or(clearAt, inTheClear(f))
	}
	if n := len(s.Reveal()); n > maxSecret {
		l.report(secretAt, fmt.Sprintf("url and settings have %d KiB together", n>>10), fmt.Sprintf("at most %d KiB are allowed", maxSecret>>10))
	}
	switch {
	case secretAt == 0 || mode.Perm()&tooOpen == 0:
	case len(names) == 0:
		l.report(secretAt, fmt.Sprintf("mode %#o is too open for a file with url or settings, which are secret", mode.Perm()), orByName)
	case clearAt > 0:
		l.report(clearAt, fmt.Sprintf("mode %#o is too open for the secret on this line", mode.Perm()), orByName)
	}
	if len(names) > events.MaxList {
		l.report(secretAt, fmt.Sprintf("url and settings name %d secrets", len(names)), fmt.Sprintf("at most %d are allowed", events.MaxList))
	}
	r := l.recipient(others, name, edited)
	r.Secrets = names
	_, hasTries := s.Values["tries"]
	r.RingsAgain = hasTries && strings.HasPrefix(name, trait.CallChannel+"/")
	_, hasAnswers := s.Values["answers"]
	_, hasMention := s.Values["mention"]
	r.Interactive = (hasAnswers || hasMention) && strings.HasPrefix(name, "slack/")
	for who := range strings.FieldsSeq(strings.ReplaceAll(s.Values["mention"], ",", " ")) {
		if r.Interactive && events.RotaOf(who) != "" {
			r.MentionedRotas = append(r.MentionedRotas, who)
		}
	}
	return r, s, l.problems
}

func (l *lines) url(f field) string {
	s, ok := l.one(f)
	if !ok {
		return ""
	}
	text := strings.TrimSpace(s.text)
	if text == "" || strings.ContainsAny(withoutNames(text), " \t\n") || !isSettingText(text) {
		l.report(s.line, "url: want an address without spaces", "write for example url: https://example.com/hook")
	}
	return text
}

// settings reads a map of single values.
func (l *lines) settings(f field) map[string]string {
	if f.entries == nil {
		l.report(f.line, "settings: want lines of the form key: value below it", "indent them by two spaces")
		return nil
	}
	if len(f.entries) > maxSettings {
		l.report(f.line, fmt.Sprintf("settings: %d of them", len(f.entries)), fmt.Sprintf("at most %d are allowed", maxSettings))
		return nil
	}
	values := map[string]string{}
	for _, e := range f.entries {
		switch {
		case events.ValidateTest(e.key) != nil:
			l.report(e.line, fmt.Sprintf("settings: %s is not a name for a setting", l.quoted(e.key)), "use lower-case letters, digits and - _")
		case !isSettingText(e.value.text):
			l.report(e.line, fmt.Sprintf("settings: %s is too long, or holds control characters", l.quoted(e.key)), fmt.Sprintf("write at most %d bytes of text", maxSettingLen))
		}
		values[e.key] = e.value.text
	}
	return values
}

func isSettingText(s string) bool {
	return len(s) <= maxSettingLen && events.CleanText(s, maxSettingLen) == s
}

// isLeftToChannel reports whether a setting has no single value, and the recipient's channel can send without it. Then the channel refuses the
// setting, like any other wrong value, and the rest of the file counts.
func (l *lines) isLeftToChannel(p pair) bool {
	switch p.value.(type) {
	case *ast.SequenceNode, *ast.MappingNode, *ast.NullNode:
		channel, _ := events.ChannelOf(strings.TrimPrefix(l.file, AlertDir+"/"))
		return trait.IsDispensable(channel, p.key)
	default:
		return false
	}
}

// entries reads the values of a map below a key.
func (l *lines) entries(f *field, pairs []pair) bool {
	f.entries = []entry{}
	first := map[string]int{}
	for _, p := range pairs {
		if at, twice := first[p.key]; twice {
			l.report(p.line, fmt.Sprintf("%s: %s stands on line %d already", f.key, l.quoted(p.key), at), "keep one of the two")
			return false
		}
		first[p.key] = p.line
		if l.isLeftToChannel(p) {
			f.entries = append(f.entries, entry{p.key, p.line, scalar{text: trait.NoSingleValue, line: p.line}})
			continue
		}
		switch p.value.(type) {
		case *ast.SequenceNode, *ast.MappingNode:
			l.report(p.line, fmt.Sprintf("%s: %s: want one value, neither a list nor further keys", f.key, l.quoted(p.key)), "put a value that starts with [ or { in quotes")
			return false
		}
		s, ok := l.scalar(&field{key: f.key + ": " + l.quoted(p.key)}, p.value)
		if !ok {
			return false
		}
		f.entries = append(f.entries, entry{p.key, p.line, s})
	}
	return true
}

// ChannelSettings returns what the file of a channel's recipient says about how to reach it. It reads only this file. The problems are as
// Read reports them; a missing file is one.
func ChannelSettings(fsys fs.FS, recipient string) (events.ChannelSettings, Problems) {
	if channel, _ := events.ChannelOf(recipient); channel == "" || events.ValidateRecipient(recipient) != nil {
		return events.ChannelSettings{}, Problems{{File: AlertDir, Message: "has no file of this name"}}
	}
	r := &reader{fsys: fsys}
	r.recipient(recipient, map[string]string{})
	if len(r.problems) == 0 && len(r.snapshot.Recipients) == 0 {
		r.report(recipientFile(recipient), "the file does not exist", "")
	}
	return r.snapshot.Settings[recipient], r.problems
}
