package imports

import "strings"

// splitShell splits a command line as a shell does. Ok is false if only a shell can run it: it has a pipe, a variable, a pattern or the like.
func splitShell(line string) (words []string, ok bool) {
	var b strings.Builder
	inWord := false
	for i := 0; i < len(line); i++ {
		switch c := line[i]; c {
		case ' ', '\t', '\n':
			if inWord {
				words = append(words, b.String())
				b.Reset()
				inWord = false
			}
			continue
		case '\'':
			end := strings.IndexByte(line[i+1:], '\'')
			if end < 0 {
				return nil, false
			}
			b.WriteString(line[i+1 : i+1+end])
			i += end + 1
		case '"':
			text, length := inQuotes(line[i+1:])
			if length < 0 {
				return nil, false
			}
			b.WriteString(text)
			i += length + 1
		case '\\':
			i++
			if i < len(line) {
				b.WriteByte(line[i])
			}
		case '|', ';', '&', '<', '>', '(', ')', '`', '$', '*', '?', '{', '}':
			return nil, false
		case '#':
			if !inWord { // The rest is a comment.
				return words, true
			}
			b.WriteByte(c)
		case '[', '~':
			if c == '~' && inWord || c == '[' && !strings.Contains(line[i:], "]") {
				b.WriteByte(c)
				break
			}
			return nil, false
		default:
			b.WriteByte(c)
		}
		inWord = true
	}
	if inWord {
		words = append(words, b.String())
	}
	if len(words) > 0 && strings.Contains(words[0], "=") { // It sets a variable.
		return nil, false
	}
	return words, true
}

// inQuotes reads a text in double quotes up to its end. Length is that of the text as written; -1 if it has no end, or if only a shell
// knows what it is.
func inQuotes(s string) (text string, length int) {
	var b strings.Builder
	for i := 0; i < len(s); i++ {
		switch c := s[i]; {
		case c == '"':
			return b.String(), i
		case c == '`' || c == '$' && i+1 < len(s) && (s[i+1] == '(' || s[i+1] == '{' || isLetter(rune(s[i+1]))):
			return "", -1
		case c == '\\' && i+1 < len(s) && strings.IndexByte("\"\\$`", s[i+1]) >= 0:
			i++
			b.WriteByte(s[i])
		default:
			b.WriteByte(c)
		}
	}
	return "", -1
}

// quoteShell writes words so that a shell reads them unchanged.
func quoteShell(words []string) string {
	quoted := make([]string, len(words))
	for i, w := range words {
		quoted[i] = w
		if w == "" || strings.ContainsFunc(w, func(r rune) bool {
			return !isLetter(r) && (r < '0' || r > '9') && !strings.ContainsRune("/._-=:,@%+", r)
		}) {
			quoted[i] = "'" + strings.ReplaceAll(w, "'", `'\''`) + "'"
		}
	}
	return strings.Join(quoted, " ")
}
