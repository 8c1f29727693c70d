package setup

import (
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
	"github.com/dmonitor/dmonitor/internal/confdir"
)

// The functions here change the lines that they must, and keep people's other lines and comments.

const passwordByName = "{{secret.smtp}}"

func split(text string) []string {
	return slices.Collect(strings.Lines(strings.TrimSuffix(text, "\n") + strings.Repeat("\n", min(len(text), 1))))
}

// withLine puts a line in the place of those that begin with a prefix, or at the end. An empty line removes them.
func withLine(text, prefix, line string) string {
	var out strings.Builder
	for _, old := range split(text) {
		if strings.HasPrefix(old, prefix) {
			old, line = line, ""
		}
		out.WriteString(old)
	}
	return out.String() + line
}

// withMail edits cluster.yaml. The file names the password or the client secret, and doesn't have it.
func withMail(text string, want plan.Mail) string {
	set := func(key, value string) { text = withLine(text, key+":", key+": "+strconv.Quote(value)+"\n") }
	if want.URL != "" {
		set("smtp_url", want.URL)
	}
	hasLogin := strings.Contains("\n"+text, "\nsmtp_password:") || strings.Contains("\n"+text, "\nsmtp_oauth:")
	writesLogin := want.Login && (want.Password || !hasLogin)
	switch {
	case writesLogin && want.ByToken():
		text = withOAuth(withLine(text, "smtp_password:", ""), oauthLines(want.OAuth))
	case writesLogin:
		text = withOAuth(text, "")
		set("smtp_password", passwordByName)
	case want.URL != "" && !want.Login:
		text = withOAuth(withLine(text, "smtp_password:", ""), "")
	}
	if want.From != "" {
		set("mail_from", want.From)
	}
	return text
}

// withNodes edits nodes.txt.
func withNodes(text string, list []string) string {
	var out strings.Builder
	missing := slices.Clone(list)
	for _, line := range split(text) {
		node, _, _ := strings.Cut(line, "#")
		address, err := confdir.ParseNode(strings.TrimSpace(node))
		if i := slices.Index(missing, address); i >= 0 {
			missing = slices.Delete(missing, i, i+1)
		} else if err == nil {
			continue
		}
		out.WriteString(line)
	}
	for _, address := range missing {
		out.WriteString(plan.Line(address) + "\n")
	}
	return out.String()
}

// removedMark begins a comment in nodes.txt. It tells the repeat of a removal from a mistyped name.
const removedMark = "# removed by dmonitor setup:"

// withRemoved adds names to that comment.
func withRemoved(text string, names []string) string {
	if len(names) == 0 {
		return text
	}
	all := slices.Compact(slices.Sorted(slices.Values(append(removedIn(text), names...))))
	return withLine(text, removedMark, removedMark+" "+strings.Join(all, " ")+"\n")
}

func removedIn(text string) (names []string) {
	for line := range strings.Lines(text) {
		if rest, ok := strings.CutPrefix(line, removedMark); ok {
			names = append(names, strings.Fields(rest)...)
		}
	}
	return names
}
