package imports

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Nobody sees the password of a plugin that the import keeps, whatever the plugin and its option are called. The plugin still gets it.
func TestKeptPasswordsAreHidden(t *testing.T) {
	t.Parallel()
	const icinga = `Object 'a' of type 'Host':
  * check_command = "c"
  * vars
    * db_password = "hunter2"
Object 'c' of type 'CheckCommand':
  * command = [ "/usr/lib/nagios/plugins/check_db", "-H", "a", "-x", "$db_password$" ]
`
	for name, c := range map[string]struct{ tool, text, gets string }{
		"a namesake of ours":  {"nagios", nagiosRuns("check_mysql -H a -u ann -p hunter2 -S"), "-H a -u ann -p hunter2 -S"},
		"a community":         {"nagios", nagiosRuns("check_snmp_load.pl -H a -C hunter2"), "-H a -C hunter2"},
		"any plugin":          {"nagios", nagiosRuns("check_replica -H a -phunter2"), "-H a -phunter2"},
		"from resource.cfg":   {"nagios", nagiosRuns("check_db -H a --login shop 'a b' $USER3$"), "-H a --login shop a b hunter2"},
		"a database's login":  {"nagios", nagiosRuns("check_db -H a --connect=ann/hunter2@shop"), "-H a --connect=ann/hunter2@shop"},
		"in a remote command": {"nagios", nagiosRuns("check_by_ssh -H a -C 'check_mysql -p hunter2'"), "-H a -C check_mysql -p hunter2"},
		"a custom variable": {
			"nagios", strings.Replace(nagiosRuns("check_db -H a -x $_SERVICEDBPASS$"), "check_command c", "check_command c\n_dbpass hunter2", 1), "-H a -x hunter2",
		},
		"a variable of Icinga": {"icinga", icinga, "-H a -x hunter2"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, err := imported(Options{Macros: map[string]string{"USER3": "hunter2"}}, c.tool, c.text)
			if err != nil || r.Converted != 1 {
				t.Fatal(notes(r, err))
			}
			mustHideSecrets(t, r)
			run := mustBeValid(t, r.Files).Checks[0].Run
			if shown, _, _ := run.Shown(); strings.Contains(strings.Join(shown.Args, " "), "hunter2") {
				t.Errorf("people see %q", shown.Args)
			}
			if got := passedOn(t, r.Files, run); got != c.gets {
				t.Errorf("the plugin gets %q, want %q", got, c.gets)
			}
		})
	}
}

// passedOn returns the arguments that reach the other tool's plugin, through the import's script if there is one.
func passedOn(t *testing.T, files []File, run events.Run) string {
	t.Helper()
	run, needs := run.Unwrap()
	script, environ := `exec "$@"`, os.Environ()
	for _, f := range files {
		if name, isSecret := strings.CutPrefix(f.Path, confdir.SecretsDir+"/"); isSecret && slices.Contains(needs, name) {
			environ = append(environ, events.SecretVariable(name)+"="+strings.TrimSpace(string(f.Data)))
		}
		if filepath.Base(f.Path) == "check_"+run.Plugin {
			script = string(f.Data)
		}
	}
	prelude, _, _ := strings.Cut(script, "exec ")
	cmd := exec.CommandContext(t.Context(), "sh", append([]string{"-c", prelude + `printf %s "$*"`, "script"}, run.Args...)...)
	cmd.Env = environ
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

// A login that the other tool sent without TLS is still sent. No other check gets that permission.
func TestCleartextOnlyWhereItWas(t *testing.T) {
	t.Parallel()
	mustKeep(t, map[string]kept{
		"a login":         {"nagios", nagiosRuns("check_http -H a.test -a bob:hunter2"), []string{"--cleartext"}},
		"a header":        {"nagios", nagiosRuns("check_http -H a.test -k 'Authorization: Token hunter2' -m 100"), []string{"--cleartext"}},
		"a login in URLs": {"gatus", `endpoints: [{name: a, url: "http://bob:hunter2@a.test"}]`, []string{"--cleartext"}},
		"with TLS":        {"nagios", nagiosRuns("check_http -H a.test -S -f follow -a bob:hunter2"), []string{"--login-secret", "!--cleartext"}},
		"without a login": {"nagios", nagiosRuns("check_http -H a.test -u /a"), []string{"!--cleartext"}},
	})
}
