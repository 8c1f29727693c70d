package arch

import (
	"fmt"
	"maps"
	"path"
	"strings"
	"testing"
	"testing/fstest"
)

// files is a made-up tree: texts by path.
type files map[string]string

// sound returns a small tree in which every rule holds.
func sound() files {
	tree := files{
		"go.work":                          "go 1.26\n\nuse (\n\t.\n\t./tests\n)\n",
		"go.mod":                           "module " + root + "\n\ngo 1.26\n\nrequire example.com/lib v1.2.0\n",
		"tests/go.mod":                     testsMod,
		"pkg/events/doc.go":                "// Package events is the contract.\npackage events\n\nimport \"strings\"\n\nvar Upper = strings.ToUpper\n",
		"internal/bus/bus.go":              src("bus", Prefix+"pkg/events", "example.com/lib"),
		"internal/bus/embed/embed.go":      src("embed", "github.com/nats-io/nats-server/v2/server"),
		"internal/bus/bustest/bustest.go":  src("bustest", Prefix+"internal/bus", "testing"),
		"services/arbiter/arbiter.go":      src("arbiter", Prefix+"services/arbiter/round", Prefix+"internal/bus"),
		"services/arbiter/a_test.go":       "package arbiter\n\nimport _ \"" + Prefix + "internal/bus/bustest\"\n",
		"services/arbiter/round/r.go":      src("round", Prefix+"pkg/events", "net/netip") + "\nimport \"time\"\n\nfunc later(a, b time.Time) bool { return a.After(b) }\n",
		"services/scheduler/testdata/x.go": "this is not Go",
		"CONTRIBUTING.md":                  "A plugin: `plugins/NAME.go`, as in `internal/bus/bus.go`. Subject: `arbiter/round: why`; `make build` fills `bin/`.\n",
		"ARCHITECTURE.md": "The bus is `internal/bus`, see `pkg/events/doc.go` and `/etc/dmonitor`, `hosts.d/www.example.com/ssh`.\n\n" +
			"```tree\ninternal/    what all share\n    bus/embed/   the server\npkg/events/\nservices/arbiter\n```\n\n```\nnot/a/path\n```\n",
	}
	for _, page := range guides {
		tree[page] += "\n"
	}
	tree["services/mailer/legacy.go"] = reading(`regexp.MustCompile("^not sent to \\S+ again")`)
	tree["services/mailer/legacy_test.go"] = reading(`try("not sent to ann again")`)
	for _, entry := range purePackages {
		dir := strings.Replace(entry, "...", "alert", 1)
		if name := path.Base(dir); name != "round" {
			tree[dir+"/"+name[:1]+".go"] = src(name, "slices")
		}
	}
	tree["services/mailer/real_test.go"] = "package mailer\nfunc newBus() { bustest.New(t, 1) }"
	return tree
}

// testsMod is the go.mod of the tests.
const testsMod = "module " + Prefix + "tests\n\ngo 1.26\n\nrequire " + root + " v0.0.0\n\nreplace " + root + " => ../\n"

// src returns a Go file with a doc comment and imports.
func src(pkg string, imports ...string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "// Package %s is made up.\npackage %[1]s\n", pkg)
	for _, i := range imports {
		fmt.Fprintf(&b, "\nimport _ %q\n", i)
	}
	return b.String()
}

// broken has trees that differ from the sound one in a single way, each with the one rule that must report it.
var broken = []struct {
	name string
	rule string
	edit files  // files to add or replace
	gone string // a file to remove
	want string // part of the finding
}{
	{name: "a problem without the table", rule: "problems", edit: files{"internal/bus/x.go": src("bus") + `func f() any { return events.Problem{Kind: "x"} }`}, want: "problem.New"},
	{name: "an empty problem to fill in", rule: "problems", edit: files{"internal/bus/x.go": src("bus") + `var p = &events.Problem{}`}, want: "problem.New"},
	{name: "a declared problem to fill in", rule: "problems", edit: files{"internal/bus/x.go": src("bus") + `var p events.Problem`}, want: "problem.New"},
	{name: "an allocated problem to fill in", rule: "problems", edit: files{"internal/bus/x.go": src("bus") + `var p = new(events.Problem)`}, want: "problem.New"},
	{name: "a problem in a map", rule: "problems", edit: files{"internal/bus/x.go": src("bus") + `var p = map[int]events.Problem{1: {Kind: "x"}}`}, want: "problem.New"},
	{name: "a code without a row", rule: "problems", edit: files{"internal/bus/x.go": src("bus") + `var p = problem.New("x", events.Problem{})`}, want: "problem.New"},
	{name: "a lone bus on the real clock", rule: "fake-time", edit: files{"services/arbiter/x_test.go": "package arbiter\nfunc TestX() { bustest.New(t, 1) }"}, want: "use faketime.Test"},
	{name: "the same through an old helper", rule: "fake-time", edit: files{"services/mailer/x_test.go": "package mailer\nfunc TestX() { newBus() }"}, want: "use faketime.Test"},
	{name: "a converted package stays in the list", rule: "fake-time", edit: files{"services/mailer/real_test.go": "package mailer"}, want: "to 0"},
	{name: "the tour names a function that is gone", rule: "tour", edit: files{tourPage: "1. **`sooner`** in `services/arbiter/round/r.go`"}, want: "tour.md:1: names no function"},
	{name: "the tour is too long", rule: "tour", edit: files{tourPage: strings.Repeat("1. **`later`** in `services/arbiter/round/r.go`\n", 16)}, want: "has 16 functions"},
	{name: "events imports bus", rule: "layers", edit: files{"pkg/events/x.go": src("events", Prefix+"internal/bus")}, want: "pkg/events may not import internal/bus"},
	{name: "bus imports a service", rule: "layers", edit: files{"internal/bus/x.go": src("bus", Prefix+"services/arbiter")}, want: "internal/bus may not import services/arbiter"},
	{name: "a service imports another", rule: "layers", edit: files{"services/mailer/x.go": src("mailer", Prefix+"services/arbiter")}, want: "services/mailer may not import services/arbiter"},
	{name: "a service's test imports another", rule: "layers", edit: files{"services/mailer/x_test.go": src("mailer", Prefix+"services/arbiter/round")}, want: "services/mailer may not import"},
	{name: "a service imports a command", rule: "layers", edit: files{"services/mailer/x.go": src("mailer", Prefix+"cmd/dmonitor")}, want: "may not import cmd/dmonitor"},
	{name: "a command imports tests", rule: "layers", edit: files{"cmd/dmonitor/x.go": src("main", Prefix+"tests/arch")}, want: "may not import tests/arch"},
	{name: "a name that only begins like an allowed one", rule: "layers", edit: files{"internal/bus/x.go": src("bus", Prefix+"pkg/events2")}, want: "may not import pkg/events2"},
	{name: "the store imports a view", rule: "layers", edit: files{"internal/store/x.go": src("store", Prefix+"internal/view/board")}, want: "internal/store may not import internal/view/board"},
	{name: "a view imports a desk", rule: "layers", edit: files{"internal/view/x.go": src("view", Prefix+"internal/desk/duty")}, want: "internal/view may not import internal/desk/duty"},
	{name: "a rule's test imports the store", rule: "layers", edit: files{"internal/rules/alert/x_test.go": src("alert", Prefix+"internal/store")}, want: "internal/rules may not import internal/store"},
	{name: "two folders on one floor", rule: "layers", edit: files{"internal/access/x.go": src("access", Prefix+"internal/source")}, want: "internal/access may not import internal/source"},
	{name: "a second package in pkg", rule: "layers", edit: files{"pkg/util/x.go": src("util")}, want: "no place in the house"},
	{name: "the bus imports proc", rule: "layers", edit: files{"internal/bus/x.go": src("bus", Prefix+"internal/proc")}, want: "internal/bus may not import internal/proc"},
	{name: "a folder beside the floors", rule: "layers", edit: files{"internal/util/x.go": src("util")}, want: "no place in the house"},
	{name: "a new rule imports os", rule: "pure-imports", edit: files{"internal/rules/oncall/new/x.go": src("new", "os")}, want: "imports os"},
	{name: "a folder outside the house", rule: "layers", edit: files{"util/x.go": src("util")}, want: "no place in the house"},
	{name: "events imports a library", rule: "events-std", edit: files{"pkg/events/x.go": src("events", "example.com/lib")}, want: "imports example.com/lib"},
	{name: "a service embeds the server", rule: "embed", edit: files{"services/arbiter/x.go": src("arbiter", "github.com/nats-io/nats-server/v2/server")}, want: "go through internal/bus/embed"},
	{name: "bus itself embeds the server", rule: "embed", edit: files{"internal/bus/x.go": src("bus", "github.com/nats-io/nats-server/v2/server")}, want: "go through internal/bus/embed"},
	{name: "bustest in production", rule: "testhelp", edit: files{"services/arbiter/x.go": src("arbiter", Prefix+"internal/bus/bustest")}, want: "which is for tests"},
	{name: "round imports os", rule: "pure-imports", edit: files{"services/arbiter/round/x.go": src("round", "os")}, want: "imports os"},
	{name: "plan imports slog", rule: "pure-imports", edit: files{"services/scheduler/plan/x.go": src("plan", "log/slog")}, want: "imports log/slog"},
	{name: "letter imports rand v2", rule: "pure-imports", edit: files{"internal/mail/letter/x.go": src("letter", "math/rand/v2")}, want: "imports math/rand/v2"},
	{name: "letter imports net/http", rule: "pure-imports", edit: files{"internal/mail/letter/x.go": src("letter", "net/http")}, want: "imports net/http"},
	{name: "round logs", rule: "pure-imports", edit: files{"services/arbiter/round/x.go": src("round", "github.com/rs/zerolog")}, want: "only pkg/events and the standard library"},
	{name: "round counts for Prometheus", rule: "pure-imports", edit: files{"services/arbiter/round/x.go": src("round", "github.com/prometheus/client_golang/prometheus")}, want: "only pkg/events and the standard library"},
	{name: "round imports bus", rule: "pure-imports", edit: files{"services/arbiter/round/x.go": src("round", Prefix+"internal/bus")}, want: "only pkg/events and other pure packages may"},
	{name: "a pure package is gone", rule: "pure-imports", gone: "services/scheduler/plan/p.go", want: "does not exist"},
	{name: "round reads the clock", rule: "pure-clock", edit: files{"services/arbiter/round/x.go": clock(`"time"`, "time.Now()")}, want: "x.go:6: a pure package uses time.Now"},
	{name: "round hands the clock on", rule: "pure-clock", edit: files{"services/arbiter/round/x.go": clock(`"time"`, "time.Since")}, want: "uses time.Since"},
	{name: "round renames the clock", rule: "pure-clock", edit: files{"services/arbiter/round/x.go": clock(`clock "time"`, "clock.Until")}, want: "uses time.Until"},
	{name: "round hides the clock", rule: "pure-clock", edit: files{"services/arbiter/round/x.go": clock(`. "time"`, "Now")}, want: "with a dot"},
	{name: "round waits", rule: "pure-clock", edit: files{"services/arbiter/round/x.go": clock(`"time"`, "time.NewTimer")}, want: "uses time.NewTimer"},
	{name: "no doc comment", rule: "package-doc", edit: files{"services/arbiter/extra/x.go": "package extra\n"}, want: "services/arbiter/extra: no file"},
	{name: "a doc comment in the external test only", rule: "package-doc", edit: files{
		"services/arbiter/extra/x.go": "package extra\n", "services/arbiter/extra/x_test.go": src("extra_test"),
	}, want: "services/arbiter/extra: no file"},
	{name: "a package's comment names a lost file", rule: "package-files", edit: files{
		"internal/bus/doc.go": "// Package bus has bus.go, embed/embed.go and pkg/events/doc.go.\n// See lost.go, too.\npackage bus\n",
	}, want: "doc.go:2: lost.go does not exist"},
	{name: "a comment with a gap", rule: "package-doc", edit: files{"services/arbiter/extra/x.go": "// Package extra.\n\npackage extra\n"}, want: "no file"},
	{name: "ARCHITECTURE.md names a lost folder", rule: "paths", edit: files{"ARCHITECTURE.md": "one\n\nsee `pkg/lost`\n"}, want: "ARCHITECTURE.md:3: pkg/lost does not exist"},
	{name: "ARCHITECTURE.md names a lost file", rule: "paths", edit: files{"ARCHITECTURE.md": "`LOST.md`\n"}, want: "LOST.md does not exist"},
	{name: "ARCHITECTURE.md names a lost file of a command", rule: "paths", edit: files{"ARCHITECTURE.md": "`go run ./cmd/lost demo`\n"}, want: "cmd/lost does not exist"},
	{name: "ARCHITECTURE.md draws a lost folder", rule: "paths", edit: files{"ARCHITECTURE.md": "```tree\ninternal/\n    bus/   here\n    lost/  not here\n```\n"}, want: "ARCHITECTURE.md:4: internal/lost does not exist"},
	{name: "CONTRIBUTING.md names a lost file", rule: "paths", edit: files{"CONTRIBUTING.md": "copy `services/mailer/lost.go`\n"}, want: "CONTRIBUTING.md:1: services/mailer/lost.go does not exist"},
	{name: "a service replaces a file", rule: "replace", edit: files{"services/mailer/x.go": use("mailer", "os", "Rename")}, want: "x.go:7: uses os.Rename"},
	{name: "a service writes a file", rule: "replace", edit: files{"services/mailer/x.go": use("mailer", "os", "WriteFile")}, want: "uses os.WriteFile"},
	{name: "a service reads its own words", rule: "english", edit: files{"services/mailer/x.go": reading(`_ = s == "not sent"`)}, want: `x.go:7: f looks for "not sent"`},
	{name: "old sentences have no test", rule: "pinned", gone: "services/mailer/legacy_test.go", want: "has no legacy_test.go"},
	{name: "an old sentence is reworded", rule: "pinned", edit: files{"services/mailer/legacy.go": reading(`_ = s == "never sent"`)}, want: `looks for "never sent"`},
	{name: "a second way to write durations", rule: "once", edit: files{"services/mailer/x.go": src("mailer") + "\nfunc span() string { return \"\" }\n"}, want: "use events.Span"},
	{name: "a second way to count", rule: "once", edit: files{"internal/mail/letter/x.go": src("letter") + "\nfunc plural() string { return \"\" }\n"}, want: "use events.Count"},
	{name: "a second way to wait", rule: "once", edit: files{
		"services/mailer/x_test.go": "// Package mailer is a part.\npackage mailer\n\nimport \"testing\"\n\nfunc await(t *testing.T, what string, ok func() bool) {}\n",
	}, want: "x_test.go:6: use testkit.Eventually"},
	{name: "a second log for tests", rule: "once", edit: files{
		"services/mailer/x_test.go": "// Package mailer is a part.\npackage mailer\n\nimport (\n\t\"bytes\"\n\t\"sync\"\n)\n\ntype log struct {\n\tmu sync.Mutex\n\tb bytes.Buffer\n}\n",
	}, want: "use testkit.Log"},
	{name: "no ARCHITECTURE.md", rule: "paths", gone: "ARCHITECTURE.md", want: "can't be read"},
	{name: "a third module", rule: "modules", edit: files{"pkg/events/go.mod": "module " + Prefix + "pkg/events\n\ngo 1.26\n"}, want: "pkg/events/go.mod: is a module of its own"},
	{name: "a module by another name", rule: "modules", edit: files{"tests/go.mod": strings.Replace(testsMod, "/tests", "/heavy", 1)}, want: "path is not"},
	{name: "a replace line in the product", rule: "modules", edit: files{"go.mod": "module " + root + "\n\ngo 1.26\n\nreplace example.com/lib => ../lib\n"}, want: "go.mod: replaces example.com/lib"},
	{name: "tests of another tree", rule: "modules", edit: files{"tests/go.mod": strings.Replace(testsMod, "=> ../", "=> ../../", 1)}, want: "lacks replace"},
	{name: "no module for the tests", rule: "modules", gone: "tests/go.mod", want: "tests/go.mod: does not exist"},
	{name: "go.work without the tests", rule: "workspace", edit: files{"go.work": "go 1.26\n\nuse .\n"}, want: "uses [.]"},
	{name: "no go.work", rule: "workspace", gone: "go.work", want: "does not exist"},
	{name: "two versions of one library", rule: "versions", edit: files{"tests/go.mod": testsMod + "\nrequire example.com/lib v1.3.0\n"}, want: "wants example.com/lib v1.3.0"},
	{name: "two versions of Go", rule: "versions", edit: files{"tests/go.mod": strings.Replace(testsMod, "go 1.26", "go 1.25", 1)}, want: "wants go 1.25"},
	{name: "a test skips in silence", rule: "skips", edit: files{
		"services/arbiter/x_test.go": "package arbiter\n\nimport \"testing\"\n\nfunc TestX(t *testing.T) { t.Skip() }\n",
	}, want: "x_test.go:5: skips a test"},
	{name: "a long file", rule: "size", edit: files{"services/mailer/x.go": src("mailer") + strings.Repeat("// more\n", maxLines)}, want: "split it"},
}

// use returns a file that mentions a function of a package.
func use(name, imported, function string) string {
	return "// Package " + name + " is a part.\npackage " + name + "\n\nimport \"" + imported + "\"\n\n// f uses it.\nvar f = " + imported + "." + function + "\n"
}

func clock(imported, use string) string {
	return "package round\n\nimport " + imported + "\n\n// f uses it.\nvar f = " + use + "\n"
}

// TestSound: no rule finds anything in the sound tree.
func TestSound(t *testing.T) {
	t.Parallel()
	tree := load(t, sound())
	for _, rule := range Rules {
		for _, f := range rule.Check(tree) {
			t.Errorf("%s: %v", rule.Name, f)
		}
	}
}

// TestBroken: each broken tree is reported by its rule, and by no other.
func TestBroken(t *testing.T) {
	t.Parallel()
	tried := map[string]bool{}
	for _, c := range broken {
		tried[c.rule] = true
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			all := sound()
			maps.Copy(all, c.edit)
			delete(all, c.gone)
			found := check(load(t, all))
			if len(found) == 0 {
				t.Fatal("no rule noticed")
			}
			hit := false
			for rule, findings := range found {
				for _, f := range findings {
					hit = hit || rule == c.rule && strings.Contains(f.String(), c.want)
				}
				// If a module or a package is missing, several rules may report that.
				if rule != c.rule && c.gone == "" {
					t.Errorf("the rule %s found too: %v", rule, findings)
				}
			}
			if !hit {
				t.Errorf("the rule %s did not say %q; found: %v", c.rule, c.want, found)
			}
		})
	}
	for _, rule := range Rules {
		if !tried[rule.Name] {
			t.Errorf("no tree breaks the rule %s: nobody knows whether it can fail", rule.Name)
		}
	}
}

// TestAllowList: a long file needs a reason, and a reason needs a long file.
func TestAllowList(t *testing.T) {
	t.Parallel()
	tree := load(t, files{"a/long.go": strings.Repeat("\n", 500) + src("a"), "a/short.go": src("a")})
	for name, c := range map[string]struct {
		allowed map[string]string
		want    int
	}{
		"no entry":      {nil, 1},
		"a reason":      {map[string]string{"a/long.go": "a table of the protocol"}, 0},
		"an empty one":  {map[string]string{"a/long.go": " "}, 1},
		"a stale entry": {map[string]string{"a/long.go": "a table of the protocol", "a/short.go": "was long once"}, 1},
	} {
		if got := checkSize(tree, c.allowed); len(got) != c.want {
			t.Errorf("%s: found %v, want %d", name, got, c.want)
		}
	}
}

// check runs all rules, and returns their findings by rule.
func check(tree *Tree) map[string][]Finding {
	found := map[string][]Finding{}
	for _, rule := range Rules {
		if f := rule.Check(tree); len(f) > 0 {
			found[rule.Name] = f
		}
	}
	return found
}

func load(t *testing.T, all files) *Tree {
	t.Helper()
	fsys := fstest.MapFS{}
	for p, text := range all {
		fsys[p] = &fstest.MapFile{Data: []byte(text)}
	}
	tree, err := Load(fsys)
	if err != nil {
		t.Fatal(err)
	}
	tree.onRealClock = map[string]int{"services/mailer": 1}
	tree.mayRead = nil
	return tree
}
