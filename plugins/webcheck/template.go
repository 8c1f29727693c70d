package webcheck

import (
	"slices"
	"strings"
)

const (
	secretPrefix = "secret."
	maxName      = 63
)

// template is a text with placeholders.
type template []part

// part is a text, or the name of a placeholder.
type part struct{ text, name string }

func (p part) isHost() bool        { return p.name == "host" }
func (p part) isPlaceholder() bool { return p.name != "" }
func (p part) isSecret() bool      { return strings.HasPrefix(p.name, secretPrefix) }

// private reports whether the part is a secret or a captured value.
func (p part) private() bool { return p.name != "" && p.name != "host" && p.name != "node" }

// parseTemplate finds the placeholders in a text. Braces around anything but one word are text, and {{!word}} is the text {{word}}.
func parseTemplate(s string) (t template) {
	done := 0
	for at := 0; ; at++ {
		open := strings.Index(s[at:], "{{")
		if open < 0 {
			break
		}
		at += open
		inside, _, closed := strings.Cut(s[at+2:min(len(s), at+4*maxName)], "}}")
		name := strings.TrimSpace(strings.TrimLeft(inside, "!"))
		secret := strings.HasPrefix(name, "secret") && !strings.ContainsAny(name, "{\n") // also one that is misspelled, so that it is reported
		if !closed || name == "" || !secret && strings.ContainsFunc(name, func(r rune) bool { return !isWord(r) && r != '.' }) {
			continue
		}
		if inside[0] == '!' {
			t, done = append(t, part{text: s[done:at] + "{{"}), at+len("{{!")
			continue
		}
		if at > done {
			t = append(t, part{text: s[done:at]})
		}
		t, done = append(t, part{name: name}), at+len(inside)+len("{{}}")
		at = done - 1
	}
	if done < len(s) {
		t = append(t, part{text: s[done:]})
	}
	return t
}

func isWord(r rune) bool {
	return 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' || r == '_' || r == '-'
}

func (t template) has(kind func(part) bool) bool { return slices.ContainsFunc(t, kind) }

// fill returns the text with the values, which are escaped for their place.
func (t template) fill(v *Values, escape func(string) string) string {
	if len(t) == 1 && t[0].name == "" {
		return t[0].text
	}
	var b strings.Builder
	for _, p := range t {
		b.WriteString(p.text)
		if p.name != "" {
			b.WriteString(escape(v.text(p.name)))
		}
	}
	return b.String()
}

func asItIs(s string) string { return s }

// String returns the text with its placeholders.
func (t template) String() string {
	var b strings.Builder
	for _, p := range t {
		b.WriteString(p.text)
		if p.name != "" {
			b.WriteString("{{" + p.name + "}}")
		}
	}
	return b.String()
}

func (b *builder) template(s string) (template, *Mistake) {
	t := parseTemplate(s)
	return t, b.known(t)
}

// known returns a mistake if a placeholder will have no value. It notes the secrets.
func (b *builder) known(t template) *Mistake {
	for _, p := range t {
		name, secret := strings.CutPrefix(p.name, secretPrefix)
		switch {
		case secret && !isSecretName(name):
			return mistake(quoted(name)+" is not the name of a secret", "name a file in secrets.d, with lower-case letters, digits and . - _")
		case secret && !slices.Contains(b.Secrets, name):
			b.Secrets = append(b.Secrets, name)
		case !secret && p.private() && !slices.Contains(b.captured, name):
			return mistake("{{"+name+"}} is not known here", "there are {{secret.NAME}}, {{node}}, {{host}}, and what earlier steps capture; "+
				"to send this text, write {{!"+name+"}}")
		}
	}
	return nil
}

func isSecretName(s string) bool {
	return s != "" && len(s) <= maxName && s[0] != '-' && s[0] != '_' && s[0] != '.' && s == strings.ToLower(s) &&
		!strings.ContainsFunc(s, func(r rune) bool { return !isWord(r) && r != '.' })
}
