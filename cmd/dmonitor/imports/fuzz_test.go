package imports

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var tools = map[string]func(Options, string, []byte) (Result, error){
	"nagios": Nagios, "icinga": Icinga, "gatus": Gatus, "kuma": KumaBackup, "uptimerobot": UptimeRobot, "healthchecks": Healthchecks,
	"upptime": Upptime,
	"prometheus": func(o Options, name string, data []byte) (Result, error) {
		return Prometheus(o, name, data, fstest.MapFS{})
	},
}

// Whatever a file contains, the result is a valid configuration folder, and every check is accounted for.
func FuzzImport(f *testing.F) {
	names, _ := filepath.Glob("testdata/*.txtar")
	for _, name := range names {
		data, err := os.ReadFile(name)
		if err != nil {
			f.Fatal(err)
		}
		in := txtar.Parse(data).Files[0]
		f.Add(filepath.Base(filepath.Dir(in.Name)), in.Data)
	}
	for _, c := range verdicts {
		f.Add(c.tool, []byte(c.text))
	}
	for _, c := range meanings {
		f.Add(c.tool, []byte(c.text))
	}
	for _, c := range keeps {
		f.Add(c.tool, []byte(c.text))
	}
	for _, c := range retries {
		f.Add(c.tool, []byte(c.text))
	}
	for tool, s := range samples {
		f.Add(tool, []byte(strings.NewReplacer("§", "", "¶", "").Replace(s.text)))
	}
	f.Add("nagios", []byte(nagiosMails(`printf "To: $ARG1$\n" | mail -s 'a b' -c noc@example.com $CONTACTEMAIL$ 2>&1 && html-mail.pl`)))
	f.Add("icinga", []byte(icingaMails("fancy-mail.py", `copy = "noc@example.com"`)))
	f.Add("gatus", []byte("endpoints:\n  - dns: {0}")) // without a host
	f.Fuzz(func(t *testing.T, tool string, data []byte) {
		if tools[tool] == nil {
			return
		}
		r, err := imported(Options{Node: "fra", Macros: Variables(data)}, tool, string(data))
		if err != nil {
			return
		}
		if listed := len(r.Todo) + len(r.Off); r.Converted+listed < r.Total {
			t.Errorf("%d checks: %d converted, %d written, %d listed", r.Total, r.Converted, r.Checks, listed)
		}
		folder := fstest.MapFS{}
		for _, file := range r.Files {
			if _, twice := folder[file.Path]; twice {
				t.Errorf("%s is written twice", file.Path)
			}
			folder[file.Path] = &fstest.MapFile{Data: file.Data, Mode: file.Mode}
		}
		s, problems := confdir.Read(folder, confdir.Defaults{Interval: defaultInterval, Timeout: defaultTimeout, Agree: 2, Remind: events.MaxRemind})
		for _, p := range append(problems, s.Circles()...) {
			t.Errorf("not valid: %v", p)
		}
		if len(s.Checks)+len(s.Off) != r.Checks || len(s.Checks) > 0 && r.Converted+len(s.Off) == 0 {
			t.Errorf("%d checks in the folder, %d written", len(s.Checks), r.Checks)
		}
	})
}
