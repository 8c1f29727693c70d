package confdir

import (
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Unmonitored returns the first check that doesn't run because of a problem, as HOST/TEST. It is empty if all run, for example with a
// file's previous content. If the mistake is a name, the check has a similar valid name. A group without known hosts stands for them.
func Unmonitored(fsys fs.FS, p Problem, inForce events.Catalog) string {
	parts := strings.Split(p.File, "/")
	if len(parts) < 2 || parts[0] != HostsDir && parts[0] != GroupsDir {
		return ""
	}
	hosts, tests := parts[1:2], parts[2:]
	if members := inForce.Groups[parts[1]]; parts[0] == GroupsDir && len(members) > 0 {
		hosts = slices.Sorted(maps.Keys(members))
	}
	isNoTest := func(name string) bool {
		isList := parts[0] == GroupsDir && (name == HostListFile || name == HostListJSON)
		return isList || name == HostFile || name == MaintenanceFile
	}
	if len(tests) == 0 || isNoTest(tests[0]) { // The mistake may stop all tests in the folder.
		r := &reader{fsys: fsys}
		tests = slices.DeleteFunc(r.list(path.Join(parts[:2]...)), isNoTest)
		if len(r.problems) > 0 && len(inForce.Matching(hosts[0])) == 0 { // The folder can't be read.
			tests = []string{"all"}
		}
	}
	for _, test := range tests {
		for _, host := range hosts {
			if check, runs := inForce.Spelled(events.Check{Host: host, Test: test}); !runs && inForce.Off[check] == "" {
				return validName(host, events.ValidateHost) + "/" + validName(test, events.ValidateTest)
			}
		}
	}
	return ""
}

var noLetterOrDigit = regexp.MustCompile(`[^a-z0-9]+`)

// validName returns a name as it is if it is valid, and otherwise its letters and digits: "Home page" becomes home-page.
func validName(name string, validate func(string) error) string {
	if validate(name) == nil {
		return name
	}
	return strings.Trim(noLetterOrDigit.ReplaceAllString(strings.ToLower(name), "-"), "-")
}
