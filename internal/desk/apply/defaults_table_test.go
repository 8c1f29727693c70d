package apply

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
)

// An empty file gives what the table of settings says: the default of each row, or the value of its variable.
func TestEmptyFileFollowsTheTable(t *testing.T) {
	// These defaults are no values: they describe a field that is empty.
	meansZero := []string{"", "all", "as alert.d says", "2 for most included plugins, else 0"}
	examples := []string{"3", "7s", "7m", "99%"} // Each variable accepts one of these.
	for _, s := range setting.All {
		gives := func(environ ...string) string {
			e, err := proc.Load(environ, "a")
			if err != nil {
				return err.Error()
			}
			read, problems := confdir.Read(fstest.MapFS{"hosts.d/www.example.com/ssh": {}}, NodeOf(&e).ForFiles())
			if len(read.Checks) != 1 {
				t.Fatal(problems)
			}
			return strings.Join(s.Words(&read.Checks[0]), ", ")
		}
		if got := gives(); got != s.Default && (got != "" || !slices.Contains(meansZero, s.Default)) {
			t.Errorf("%s: an empty file gives %q, but its Default is %q: set it in Defaults.definition in internal/confdir/snapshot.go", s.Key, got, s.Default)
		}
		applies := func(value string) bool { return value != s.Default && gives(proc.Prefix+s.Variable+"="+value) == value }
		if s.Variable != "" && !slices.ContainsFunc(examples, applies) {
			t.Errorf("%s: %s%s sets it to none of %q: see Variable in internal/rules/setting/setting.go", s.Key, proc.Prefix, s.Variable, examples)
		}
	}
}
