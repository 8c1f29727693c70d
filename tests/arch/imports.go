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

// floors are the shared folders, from the lowest floor to the highest. Each may import the floors below its own. Folders on the same floor
// don't import each other.
var floors = [][]string{
	{"pkg/events"},
	{"internal/base"},
	{"internal/rules"},
	{"internal/confdir", "internal/key"},
	{"internal/bus"},
	{"internal/proc"},
	{"internal/store"},
	{"internal/access", "internal/acme", "internal/source"},
	{"internal/view"},
	{"internal/mail"},
	{"internal/desk"},
}

// onFloor returns the layer of a folder in floors, or of a package in such a folder that may import more.
func onFloor(dir string, more ...string) layer {
	may := append([]string{"internal/shape", "internal/faketime"}, more...)
	for _, floor := range floors {
		for _, folder := range floor {
			if below(dir, folder) {
				return layer{dir, append(may, folder)}
			}
		}
		may = append(may, floor...)
	}
	panic(dir + " is on no floor")
}

// house is searched from the top: the first entry that matches a file's folder counts. "services/" stands for each single
// service: a service may import itself, but no other one.
var house = []layer{
	{"pkg/events", nil}, // No other package has a place in pkg.

	{everywhere, nil},
	{everyTest, []string{"internal/base/port"}},
	onFloor("internal/base"),
	// The tests of rules read and compile folders. The packages themselves are pure, and so can't.
	onFloor("internal/rules/guard", "internal/confdir", "internal/key", "internal/source"),
	onFloor("internal/rules", "internal/confdir", "internal/key"),
	onFloor("internal/confdir", "plugins/webcheck"), // It reads a web check as the plugin will.
	onFloor("internal/key"),
	onFloor("internal/bus"),
	onFloor("internal/proc"),
	onFloor("internal/store"),
	onFloor("internal/access"),
	onFloor("internal/acme"),
	onFloor("internal/source"),
	onFloor("internal/view"),
	onFloor("internal/mail"),
	onFloor("internal/desk/editor", "plugins"), // It asks the included plugins whether they accept a check.
	onFloor("internal/desk"),
	{"internal/shape", nil},                         // It is for the tests of every floor.
	{"internal/faketime", []string{"internal/bus"}}, // Likewise.

	{"services/", []string{"pkg", "internal", "plugins/frames"}},
	{"plugins", nil},
	{"demo", []string{"internal/base/sleep"}},
	{"docs/development", []string{"pkg", "internal", "services"}}, // The tour has a test.
	{"docs/examples", nil},                                        // People copy them.
	{"packaging", nil},
	{"cmd", []string{"pkg", "internal", "services", "plugins", "demo", "packaging"}},
	{"tests", []string{"pkg", "internal", "services", "plugins", "demo", "cmd"}},
}

// everywhere is the one package that all layers may import, even pkg/events below it. It would be in the standard library if package time had it.
const everywhere = "internal/base/moment"

// everyTest is the one folder that the tests of all layers may import.
const everyTest = "internal/testrun"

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
			forAll := dir == everywhere || below(dir, everyTest)
			if !ours || forAll || below(dir, home) || slices.ContainsFunc(may, func(m string) bool { return below(dir, m) }) {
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
		if f.Test || below(f.Dir, "tests") || f.Dir == "internal/bus/embed" {
			continue
		}
		for _, i := range f.Imports {
			if strings.HasPrefix(i.Path, "github.com/nats-io/nats-server") {
				found = append(found, Finding{f.at(i.Line), "imports the NATS server: go through internal/bus/embed"})
			}
		}
	}
	return found
}

// testHelpers are packages that only tests may import. They may import each other.
var testHelpers = []string{
	"internal/testrun/testkit", "internal/shape", "internal/faketime", "internal/faketime/memnet", "internal/bus/bustest", "internal/mail/smtp/smtptest", "internal/rules/oncall/phone/twiliotest",
	"internal/desk/desktest", "services/mailer/channels/slacktest", "internal/rules/problem/problemtest", everyTest, everyTest + "/testcert",
	everyTest + "/testkube",
}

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
