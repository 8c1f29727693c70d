package validate

import (
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/machine"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/services/mailer"
	"github.com/dmonitor/dmonitor/services/prober"
)

// checkSettings lists what in the environment would keep dmonitor from starting, and what it would start without. A folder that is not
// this host's own may be for another one: then only what doesn't depend on the host is checked.
func checkSettings(e *proc.Env, who machine.User, nodes []string, own bool) (problems confdir.Problems) {
	errs := e.PageMistakes()
	errs = append(errs, mailer.CheckSettings(e), prober.CheckSettings(e))
	files := []settingFile{{"SMTP_PASSWORD_FILE", e.SMTPPassword}, {"BUS_CREDS", e.BusCreds}}
	if own {
		ring, err := e.LoadKey()
		if err == nil {
			errs = append(errs, e.CheckStart(nodes, ring))
		}
		if err := e.CheckCertificate(time.Now()); err != nil {
			errs = append(errs, err)
		} else {
			files = append(files, settingFile{"HTTP_CERT", e.HTTPCert}, settingFile{"HTTP_KEY", e.HTTPKey})
		}
		if err := who.CanEnter(filepath.Dir(e.Config)); err != nil {
			problems = append(problems, confdir.Problem{File: ".", Message: err.Error(), Remedy: "let that user enter it: chmod a+x"})
		}
	}
	for _, f := range files {
		if f.file != "" {
			if err := who.CanRead(f.file); err != nil {
				errs = append(errs, fmt.Errorf("%s%s: %w", proc.Prefix, f.name, err))
			}
		}
	}
	seen := map[string]bool{}
	for _, err := range errs {
		if err == nil {
			continue
		}
		for line := range strings.Lines(err.Error()) {
			if line = strings.TrimSpace(line); !seen[line] {
				seen[line] = true
				problems = append(problems, settingProblem(line))
			}
		}
	}
	return problems
}

// settingFile is a file that a setting names.
type settingFile struct{ name, file string }

// settingProblem takes the variable's name out of an error that begins with it: it has a field of its own.
func settingProblem(text string) confdir.Problem {
	i := strings.IndexFunc(text, func(r rune) bool { return r != '_' && (r < 'A' || r > 'Z') })
	if i <= len(proc.Prefix) || !strings.HasPrefix(text, proc.Prefix) {
		return confdir.Problem{File: proc.Prefix + "*", Message: text}
	}
	message := strings.TrimSpace(strings.TrimPrefix(text[i:], ":"))
	return confdir.Problem{File: text[:i], Message: strings.TrimPrefix(message, "=")}
}
