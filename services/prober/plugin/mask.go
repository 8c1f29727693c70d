package plugin

import (
	"encoding/base64"
	"encoding/hex"
	"strings"
	"unicode/utf8"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Secret is a secret that a plugin gets in its environment.
type Secret struct {
	Name  string
	Value events.SecretValue
}

const (
	// pieceLen is how many bytes of a secret in a row are masked wherever they stand. So a secret is found if somebody has cut it, wrapped
	// it, or escaped some of its characters in a way that is unknown here.
	pieceLen = 8
	// Less is masked if it is the beginning of a secret, and stands before a cut or at the end of a line.
	beforeCut, beforeEnd = 2, 4
	// maxDecodings is how many encodings may lie on top of each other, such as JSON in a URL.
	maxDecodings = 2
)

// judgeMasked is Judge for a plugin that got secrets. The status is that of the real output, since a secret may be any word.
func judgeMasked(s Seen, secrets []Secret) Verdict {
	if len(secrets) == 0 || s.NotRun != nil {
		return Judge(s)
	}
	status, m := Judge(s).Status, newMasker(secrets)
	if s.Cut {
		s.Stdout = cutRune(s.Stdout)
	}
	s.Stdout = []byte(m.mask(clean(s.Stdout), s.Cut))
	s.Stderr = []byte(m.mask(clean(s.Stderr), len(s.Stderr) >= maxStderr))
	v := Judge(s)
	v.Status = status
	return v
}

// masker finds secrets in text. All that it stores is folded.
type masker struct {
	pieces map[string]struct{} // of pieceLen bytes
	short  []string            // forms that are shorter than a piece
	starts []string            // the first bytes of each form
}

func newMasker(secrets []Secret) *masker {
	m := &masker{pieces: map[string]struct{}{}}
	for _, s := range secrets {
		value := s.Value.Reveal()
		m.add(value)
		// A login is sent in parts. The pieces cover a long part, but not its beginning before a cut.
		if _, password, ok := strings.Cut(value, ":"); ok && len(password) >= beforeEnd {
			m.add(password)
		} else if token, ok := strings.CutPrefix(value, "Bearer "); ok {
			m.add(token)
		}
	}
	return m
}

// add adds a value and its encoded forms. Inside a longer text, such as the user:password of Basic authentication, its base64 depends
// on its offset. Only the characters that depend on nothing else are a form.
func (m *masker) add(value string) {
	m.addForm(value, 1)
	m.addForm(clean([]byte(value)), 1)
	m.addForm(hex.EncodeToString([]byte(value)), pieceLen)
	for offset := range 3 {
		encoded := base64.RawStdEncoding.EncodeToString(append(make([]byte, offset), value...))
		if from, to := (8*offset+5)/6, 8*(offset+len(value))/6; from < to {
			m.addForm(encoded[from:to], beforeEnd)
		}
	}
}

func (m *masker) addForm(form string, least int) {
	if len(form) < least {
		return
	}
	form = fold(form)
	m.starts = append(m.starts, form[:min(len(form), pieceLen)])
	if len(form) < pieceLen {
		m.short = append(m.short, form)
	}
	for i := 0; i+pieceLen <= len(form); i++ {
		m.pieces[form[i:i+pieceLen]] = struct{}{}
	}
}

// fold makes equal what encodings and servers exchange: capital and small letters, the two alphabets of base64, and a blank and the plus
// of a form. It keeps the length.
func fold(s string) string {
	b := []byte(s)
	for i, c := range b {
		switch {
		case 'A' <= c && c <= 'Z':
			b[i] = c + 'a' - 'A'
		case c == ' ' || c == '-':
			b[i] = '+'
		case c == '_':
			b[i] = '/'
		}
	}
	return string(b)
}

// mask returns the text with events.Masked in place of each secret. Cut says that the text was longer.
func (m *masker) mask(text string, cut bool) string {
	hidden := make([]bool, len(text))
	m.search(view{text: text}, cut, maxDecodings, hidden)
	var b strings.Builder
	for i, was := 0, false; i < len(text); {
		_, n := utf8.DecodeRuneInString(text[i:])
		is := hidden[i] || hidden[i+n-1]
		switch {
		case !is:
			b.WriteString(text[i : i+n])
		case !was:
			b.WriteString(events.Masked)
		}
		i, was = i+n, is
	}
	return b.String()
}

// search marks the bytes of the output that are a secret in this view, or in one that is decoded from it.
func (m *masker) search(v view, cut bool, depth int, hidden []bool) {
	text := fold(v.text)
	hide := func(from, to int) {
		if from == to {
			return
		}
		for i := v.origin(from); i < v.end(to-1); i++ {
			hidden[i] = true
		}
	}
	for i := range len(text) + 1 {
		rest := text[i:]
		if _, ok := m.pieces[rest[:min(len(rest), pieceLen)]]; ok {
			hide(i, i+pieceLen)
		}
		for _, form := range m.short {
			if strings.HasPrefix(rest, form) {
				hide(i, i+len(form))
			}
		}
		switch {
		case rest == "" && cut, strings.HasPrefix(rest, "…"), strings.HasPrefix(rest, "..."):
			hide(i-m.begun(text[:i], beforeCut), i)
		case rest == "" || rest[0] == '\n':
			hide(i-m.begun(text[:i], beforeEnd), i)
		}
	}
	if depth == 0 {
		return
	}
	for _, d := range decoders {
		if decoded, changed := v.decode(d); changed {
			m.search(decoded, cut, depth-1, hidden)
		}
	}
}

// begun returns how many bytes at the end of the text are the beginning of a secret; 0 if there are fewer than least.
func (m *masker) begun(text string, least int) (most int) {
	for _, start := range m.starts {
		for n := max(least, most+1); n <= len(start); n++ {
			if strings.HasSuffix(text, start[:n]) {
				most = n
			}
		}
	}
	return most
}
