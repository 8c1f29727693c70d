package channels

import (
	"regexp"
	"strings"
)

// markup is how a service formats messages.
type markup struct {
	bold, code [2]string
	newline    string
	link       func(url, name string) string
	escape     func(string) string // for ordinary text; one character at a time
	escapeCode func(string) string // for text between code, likewise
	size       func(string) int
	most       int // of the whole message
}

// Limits of the parts of a message, in the service's units.
const (
	maxTitle = 250
	minCode  = 80 // less isn't worth showing
)

// linkNames are the links that a notification may have, in the order in which they are shown.
var linkNames = []string{"page", "runbook", "graph", "link"}

// write formats the message. If brief, it is only the title.
func (m markup) write(c *call, brief bool) string {
	title := m.title(c)
	if brief {
		return title
	}
	if b := m.body(c, m.most-m.size(title+m.newline)); b != "" {
		return title + m.newline + b
	}
	return title
}

func (m markup) title(c *call) string {
	return m.bold[0] + fit(c.sign()+oneLine(calm(c.Title)), maxTitle, m.size, m.escape) + m.bold[1]
}

// body formats what happened as ordinary text, then links, and the details with a fixed width, because they are often tables.
func (m markup) body(c *call, most int) string {
	var parts []string
	left := most
	add := func(s string) {
		if size := m.size(s + m.newline); s != "" && size <= left {
			parts, left = append(parts, s), left-size
		}
	}
	news, details := c.paragraphs()
	if news = calm(news); news != c.Title {
		add(fit(news, left/2, m.size, m.escapeLines))
	}
	for _, a := range c.linked() {
		add(m.link(safeURL.Replace(a.address), m.escape(a.label)))
		details = a.removeFrom(details) // Nobody can click it there.
	}
	var links []string
	for _, name := range linkNames {
		if to := c.Links[name]; to != "" {
			links = append(links, m.link(safeURL.Replace(to), name))
		}
	}
	add(strings.Join(links, " · "))
	half := left / 2
	for _, r := range c.runbooks() {
		if link := m.link(safeURL.Replace(r.address), m.escape(r.label)); left-m.size(link) > half {
			add(link)
		}
	}
	room := left - m.size(m.newline+m.code[0]+m.code[1])
	if details = strings.Trim(calm(details), "\n"); details != "" && room >= minCode {
		add(m.code[0] + fit(details, room, m.size, m.escapeCode) + m.code[1])
	}
	return strings.Join(parts, m.newline)
}

// escapeLines is escape for a text of several lines.
func (m markup) escapeLines(s string) string { return strings.ReplaceAll(m.escape(s), "\n", m.newline) }

// runbooks returns each runbook of a message whose outages have different ones.
func (c *call) runbooks() (all []action) {
	seen := map[string]bool{"": true, c.Links["runbook"]: true}
	for _, s := range c.Subjects {
		if to := s.Links["runbook"]; !seen[to] {
			seen[to], all = true, append(all, action{label: "runbook of " + s.Host, address: to})
		}
	}
	return all
}

func oneLine(s string) string { return strings.Join(strings.Fields(s), " ") }

// invisible has no width. It separates what a service would take for a mention or a mark.
const invisible = "\u200b"

// mention finds an @ that isn't in the middle of a mail address.
var mention = regexp.MustCompile(`\B@`)

// calm keeps a text from mentioning somebody: a plugin's output must not ring all phones.
func calm(s string) string { return mention.ReplaceAllString(s, "@"+invisible) }

// safeURL encodes the characters of a URL that could end a link.
var safeURL = strings.NewReplacer(" ", "%20", "<", "%3C", ">", "%3E", "(", "%28", ")", "%29", "|", "%7C", `"`, "%22", "`", "%60", "[", "%5B", "]", "%5D", `\`, "%5C")

// fence escapes text between ``` and ```.
var fence = strings.NewReplacer("`", "`"+invisible)

// unlinked keeps a text from becoming a link under another name, where a backslash doesn't.
var unlinked = strings.NewReplacer("]", "]"+invisible, "<", "<"+invisible)

// markdown is for services that understand it with a backslash before special characters. Those that matter only at the beginning of
// a line, or in pairs around a word, stay as they are: phones show the backslashes in their list of notifications.
func markdown(special string, size func(string) int, most int) markup {
	var pairs []string
	for _, r := range special {
		pairs = append(pairs, string(r), `\`+string(r))
	}
	return markup{
		bold: [2]string{"**", "**"}, code: [2]string{"```\n", "\n```"}, newline: "\n",
		link:   func(url, name string) string { return "[" + name + "](" + url + ")" },
		escape: strings.NewReplacer(pairs...).Replace, escapeCode: fence.Replace,
		size: size, most: most,
	}
}

// entities escapes text for HTML, and for Slack.
var entities = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")

// angled is the format of Slack and of Google Chat, where a backslash escapes nothing.
func angled(escape func(string) string, size func(string) int, most int) markup {
	unfenced := func(s string) string { return fence.Replace(escape(s)) }
	return markup{
		bold: [2]string{"*", "*"}, code: [2]string{"```\n", "\n```"}, newline: "\n",
		link:   func(url, name string) string { return "<" + escape(url) + "|" + name + ">" },
		escape: unfenced, escapeCode: unfenced,
		size: size, most: most,
	}
}

// html is the format of Telegram and, with other tags, of Matrix.
func html(bold, newline string, size func(string) int, most int) markup {
	return markup{
		bold: [2]string{"<" + bold + ">", "</" + bold + ">"}, code: [2]string{"<pre>", "</pre>"}, newline: newline,
		link:   func(url, name string) string { return `<a href="` + entities.Replace(url) + `">` + name + "</a>" },
		escape: entities.Replace, escapeCode: entities.Replace,
		size: size, most: most,
	}
}
