package imports

import (
	"slices"
	"testing"
	"testing/fstest"

	"pgregory.net/rapid"

	"github.com/dmonitor/dmonitor/internal/confdir"
)

// Whatever an argument is, dmonitor reads it from the file as it was.
func TestQuoteYAML(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		args := rapid.SliceOfN(rapid.StringOfN(rapid.Rune(), 0, 40, 200), 1, 8).Draw(t, "args")
		for i, a := range args {
			args[i] = string(slices.DeleteFunc([]rune(a), func(r rune) bool { return r == 0 }))
		}
		file := &fstest.MapFile{Data: []byte("args:" + listYAML(args) + "\nnote: " + quoteYAML("a: b #c")), Mode: 0o644}
		s, problems := confdir.Read(fstest.MapFS{"hosts.d/web/http": file}, confdir.Defaults{Interval: defaultInterval, Timeout: defaultTimeout, Agree: 2})
		if len(problems) > 0 || len(s.Checks) != 1 || !slices.Equal(s.Checks[0].Args, args) || s.Checks[0].Note != "a: b #c" {
			t.Fatalf("%s\n%v\n%+v", file.Data, problems, s.Checks)
		}
	})
}
