package plugins

import (
	"cmp"
	"html"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"
)

// maxExcerpt is how many characters of a failed reply people see.
const maxExcerpt = 300

// titlePattern is compiled when it is needed, because most runs don't need it.
var titlePattern = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`(?is)<title(?:\s[^>]*)?>(.*?)</title`) })

// excerptOf returns the beginning of a text or the title of an HTML page, as one printable line. It is empty for binary data.
func excerptOf(page []byte, contentType string) string {
	contentType = strings.ToLower(contentType)
	text := decodedText(page, contentType)
	if strings.ContainsRune(text, 0) {
		return ""
	}
	text = strings.TrimFunc(text, isInvisible)
	if isHTML(text, contentType) {
		title := titlePattern().FindStringSubmatch(text)
		if title == nil {
			return ""
		}
		text = html.UnescapeString(title[1])
	}
	line := []rune(strings.Join(strings.FieldsFunc(text, isInvisible), " "))
	if len(line) > maxExcerpt {
		return string(line[:maxExcerpt-1]) + "…"
	}
	return string(line)
}

func isInvisible(r rune) bool { return r == ' ' || !unicode.IsPrint(r) }

// decodedText returns a page in UTF-8, or nothing if it is neither UTF-8 nor declared as text. Many servers send UTF-8 and declare
// something else.
func decodedText(page []byte, contentType string) string {
	valid := strings.ToValidUTF8(string(page), "")
	cutInCharacter := len(page) == maxRecorded && len(page)-len(valid) < utf8.UTFMax
	if len(valid) == len(page) || cutInCharacter {
		return valid
	}
	if !strings.HasPrefix(contentType, "text/") && !strings.Contains(contentType, "json") {
		return ""
	}
	text := pageText{bytes: page, kind: contentType}
	text.settle()
	return cmp.Or(string(text.shown()), valid)
}

// isHTML reports whether a text is an HTML page. Its type alone doesn't tell, because many frameworks declare every reply as HTML.
func isHTML(text, contentType string) bool {
	if strings.HasPrefix(http.DetectContentType([]byte(text)), "text/html") {
		return true
	}
	isJSON := strings.HasPrefix(text, "{")
	hasTags := strings.HasPrefix(text, "<") || strings.Contains(text, "</")
	return strings.Contains(contentType, "html") && hasTags && !isJSON
}
