package arch

import (
	"fmt"
	"slices"
	"strings"
)

// layer is one folder of the project, and the folders that it may import. A folder may always import itself.
type layer struct {
	dir string
	may []string
}

// house is searched from the top: the first entry that matches a file's folder counts. "services/" stands for each single
// service: a service may import itself, but no other one.
var house = []layer{
	{"pkg/events", nil},
	{everywhere, nil},
	{"internal/base/words", nil}, // A leaf, so that pkg/confdir can check a page's own texts.
	{"pkg/port", nil},
	{"pkg/testkit", []string{"pkg/port"}},
	{"pkg/ticker", nil},
	{"pkg/key", []string{"pkg/events"}},
	{"pkg/bus", []string{"pkg/events", "pkg/key", "pkg/testkit", "pkg/ticker"}},
	{"internal/base/rotatext", []string{"pkg/events"}},
	{"pkg/oncall", []string{"pkg/events", "internal/base/rotatext"}},
	{"pkg/beat", []string{"pkg/events"}},
	{"internal/base/setting", []string{"pkg/events"}},
	{"pkg/confdir", []string{"pkg/events", "internal/base/setting", "internal/base/words", "internal/base/rotatext", "pkg/beat", "pkg/oncall", "plugins/webcheck"}},
	{"pkg/proc", []string{"pkg/events", "pkg/key", "pkg/bus", "pkg/confdir", "pkg/testkit", "pkg/ticker"}},
	{"internal/desk/editor", []string{"pkg", "internal", "plugins"}}, // It asks the included plugins whether they accept a check.
	{"internal/feature", []string{"pkg", "internal", "plugins/webcheck"}},
	{"internal", []string{"pkg"}},
	{"services/", []string{"pkg", "internal", "plugins/frames"}},
	{"plugins", nil},
	{"demo", nil},
	{"packaging", nil},
	{"cmd", []string{"pkg", "internal", "services", "plugins", "demo", "packaging"}},
	{"tests", []string{"pkg", "internal", "services", "plugins", "demo", "cmd"}},
}

// everywhere is the one package that all layers may import. It would be in the standard library if package time had it.
const everywhere = "internal/base/moment"

// layers finds imports in a direction that is not allowed, and folders that are missing in house.
func layers(t *Tree) []Finding {
	var found []Finding
	for _, f := range t.Files {
		home, may, ok := place(f.Dir)
		if !ok {
			found = append(found, Finding{f.Path, "has no place in the house: add its folder to tests/arch/imports.go"})
			continue
		}
		for _, i := range f.Imports {
			dir, ours := own(i.Path)
			if !ours || dir == everywhere || below(dir, home) || slices.ContainsFunc(may, func(m string) bool { return below(dir, m) }) {
				continue
			}
			found = append(found, Finding{f.at(i.Line), fmt.Sprintf("%s may not import %s", home, dir)})
		}
	}
	return found
}

// place returns the layer of a folder, and what that layer may import.
func place(dir string) (home string, may []string, ok bool) {
	for _, l := range house {
		if parent, each := strings.CutSuffix(l.dir, "/"); each {
			rest, inside := strings.CutPrefix(dir, l.dir)
			if !inside {
				continue
			}
			name, _, _ := strings.Cut(rest, "/")
			return parent + "/" + name, l.may, true
		}
		if below(dir, l.dir) {
			return l.dir, l.may, true
		}
	}
	return "", nil, false
}

// eventsStandardOnly makes sure that other people's programs get none of our dependencies with pkg/events. They don't import
// its tests.
func eventsStandardOnly(t *Tree) []Finding {
	var found []Finding
	for _, f := range t.Files {
		if f.Test || !below(f.Dir, "pkg/events") {
			continue
		}
		for _, i := range f.Imports {
			if _, ours := own(i.Path); !ours && !standard(i.Path) {
				found = append(found, Finding{f.at(i.Line), "imports " + i.Path})
			}
		}
	}
	return found
}

// serverOnlyInEmbed makes sure that only one package imports the embedded server, so that a service that only connects stays
// small.
func serverOnlyInEmbed(t *Tree) []Finding {
	var found []Finding
	for _, f := range t.Files {
		if f.Test || below(f.Dir, "tests") || f.Dir == "pkg/bus/embed" {
			continue
		}
		for _, i := range f.Imports {
			if strings.HasPrefix(i.Path, "github.com/nats-io/nats-server") {
				found = append(found, Finding{f.at(i.Line), "imports the NATS server: go through pkg/bus/embed"})
			}
		}
	}
	return found
}

// testHelpers are packages that only tests may import. They may import each other.
var testHelpers = []string{"pkg/testkit", "internal/shape", "pkg/bus/bustest", "services/mailer/smtp/smtptest", "internal/rules/oncall/phone/twiliotest"}

func testHelpersOnlyInTests(t *Tree) []Finding {
	var found []Finding
	for _, f := range t.Files {
		if f.Test || below(f.Dir, "tests") || slices.Contains(testHelpers, f.Dir) {
			continue
		}
		for _, i := range f.Imports {
			if dir, _ := own(i.Path); slices.Contains(testHelpers, dir) {
				found = append(found, Finding{f.at(i.Line), "imports " + dir + ", which is for tests"})
			}
		}
	}
	return found
}
