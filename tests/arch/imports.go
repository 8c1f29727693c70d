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

// floors are the folders of internal, from the lowest floor to the highest. Each may import pkg and the floors below its own. Folders on
// the same floor don't import each other.
var floors = [][]string{
	{"internal/base"},
	{"internal/rules"},
	{"internal/store"},
	{"internal/access", "internal/acme", "internal/source"},
	{"internal/view"},
	{"internal/feature", "internal/mail"},
	{"internal/desk"},
}

// onFloor returns the layer of a folder in floors, or of a package in such a folder that may import more.
func onFloor(dir string, more ...string) layer {
	may := append([]string{"pkg", "internal/shape", "internal/faketime"}, more...)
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
	{"pkg/events", nil},
	{"pkg/port", nil},
	{"pkg/testkit", []string{"pkg/port"}},
	{"pkg/ticker", nil},
	{"pkg/key", []string{"pkg/events"}},
	{"pkg/bus", []string{"pkg/events", "pkg/key", "pkg/testkit", "pkg/ticker", "internal/base/natstext", "internal/base/owner", "internal/base/pause", "internal/base/problem", "internal/base/progress", "internal/base/remarkcode", "internal/base/rights", "internal/base/sleep"}},
	{"pkg/oncall", []string{"pkg/events", "internal/base"}},
	{"pkg/beat", []string{"pkg/events"}},
	{"pkg/confdir", []string{"pkg/events", "internal/base", "pkg/beat", "pkg/oncall", "plugins/webcheck"}},
	{"pkg/proc", []string{
		"pkg/events", "pkg/key", "pkg/bus", "pkg/confdir", "pkg/testkit", "pkg/ticker",
		"internal/base/owner", "internal/base/problem", "internal/base/proxy", "internal/base/resolvers", "internal/base/sleep",
	}},

	{everywhere, nil},
	{everyTest, nil},
	onFloor("internal/base/named"), // It opens secrets, with pkg/confdir, pkg/key and pkg/proc.
	{"internal/base", []string{"pkg/events"}},
	onFloor("internal/rules/guard", "internal/source"), // Its tests compile folders. The package itself is pure, and so can't.
	onFloor("internal/rules"),
	onFloor("internal/store"),
	onFloor("internal/access"),
	onFloor("internal/acme"),
	onFloor("internal/source"),
	onFloor("internal/view"),
	onFloor("internal/feature"),
	onFloor("internal/mail"),
	onFloor("internal/desk/editor", "plugins"), // It asks the included plugins whether they accept a check.
	onFloor("internal/desk"),
	{"internal/shape", []string{"pkg/testkit"}}, // It is for the tests of every floor.
	{"internal/faketime", []string{"pkg/bus"}},  // Likewise.

	{"services/", []string{"pkg", "internal", "plugins/frames"}},
	{"plugins", nil},
	{"demo", []string{"internal/base/sleep"}},
	{"docs/development", []string{"pkg", "internal", "services"}}, // The tour has a test.
	{"docs/examples", nil},                                        // People copy them.
	{"packaging", nil},
	{"cmd", []string{"pkg", "internal", "services", "plugins", "demo", "packaging"}},
	{"tests", []string{"pkg", "internal", "services", "plugins", "demo", "cmd"}},
}

// everywhere is the one package that all layers may import. It would be in the standard library if package time had it.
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
var testHelpers = []string{
	"pkg/testkit", "internal/shape", "internal/faketime", "internal/faketime/memnet", "pkg/bus/bustest", "internal/mail/smtp/smtptest", "internal/rules/oncall/phone/twiliotest",
	"internal/desk/desktest", "services/mailer/channels/slacktest", "internal/base/problem/problemtest", everyTest, everyTest + "/testcert",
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
