package setup

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
)

// defaultsFile has the variables of the services. It is systemd's, so a comment needs a line of its own.
const defaultsFile = "/etc/default/dmonitor"

// agreeMark stands above the line that setup wrote for 1.2, which lacked auto. If people change that line or remove the mark, the line is theirs.
const (
	agreeMark = "# dmonitor setup wrote the next line for one machine, and removes it when it adds a second site."
	agreeLine = plan.AgreeVar + "=1"
)

// assignment matches a variable in that file. Its value goes on in the next line if it is in quotes, or after a backslash.
var assignment = regexp.MustCompile(`(?m)^[ \t]*([A-Za-z_]\w*)[ \t]*=[ \t]*((?:"(?:\\(?s:.)|[^"\\])*"|'[^']*')?(?:\\(?s:.)|.)*)`)

// variables reads lines such as NAME=VALUE. The last one of a name counts.
func variables(text string) map[string]string {
	vars := map[string]string{}
	for _, part := range assignment.FindAllStringSubmatch(text, -1) {
		vars[part[1]] = strings.Trim(strings.TrimSpace(part[2]), `"'`)
	}
	return vars
}

// withVariables sets variables, each given as NAME=VALUE.
func withVariables(text string, assignments []string) string {
	for _, a := range assignments {
		name, _, _ := strings.Cut(a, "=")
		text = withLine(text, name+"=", a+"\n")
	}
	return text
}

// withCopies appends the lines that another file has for some variables, as they are written there.
func withCopies(text, other string, names []string) string {
	lines := split(text)
	for _, part := range assignment.FindAllStringSubmatch(other, -1) {
		if slices.Contains(names, part[1]) {
			lines = append(lines, part[0]+"\n")
		}
	}
	return strings.Join(lines, "")
}

// withoutAgree removes the marked line and its mark.
func withoutAgree(text string) string {
	lines := slices.Collect(strings.Lines(text))
	for i := len(lines) - 2; i >= 0; i-- {
		if i+1 < len(lines) && strings.TrimSpace(lines[i]) == agreeMark && strings.TrimSpace(lines[i+1]) == agreeLine {
			lines = slices.Delete(lines, i, i+2)
		}
	}
	return strings.Join(lines, "")
}

// copyVariables closes the file to other users, because a value may be a secret.
func (m *machine) copyVariables(ctx context.Context, from *machine, names []string) error {
	a, err := m.run(ctx, `file text "$1"`, defaultsFile)
	if err != nil {
		return err
	}
	_, err = m.run(ctx, `put "$1" root:dmonitor 0640 "$2"`, defaultsFile, withCopies(a["text"], from.defaults, names))
	return err
}
