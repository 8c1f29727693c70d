package confdir

import (
	"fmt"
	"net"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// hostNameProblem returns what is wrong with the name of a host's folder, nil if nothing is.
func hostNameProblem(host string) *Problem {
	if err := events.ValidateHost(host); err != nil {
		remedy := writeASCII(host, "rename it to ")
		if address, port, err := net.SplitHostPort(host); err == nil && strings.Contains(address, ":") {
			remedy = fmt.Sprintf("write %s, and put the port into the file of the test: args: [-p, %s]", events.Excerpt(address), events.Excerpt(port))
		}
		return &Problem{File: HostsDir + "/" + host, Message: err.Error(), Remedy: remedy}
	}
	if Ignored(host) {
		return &Problem{
			File: HostsDir + "/" + host, Message: "dmonitor ignores a folder with this name, because editors and package tools create such names",
			Remedy: "use another name, and write the address into the file " + HostFile + " in its folder",
		}
	}
	return nil
}

// Ignored reports whether Read ignores a file or a folder with this name.
func Ignored(name string) bool { return passedOver(name) }

// testNameProblem returns what is wrong with the name of a check's file, nil if nothing is.
func testNameProblem(file, test string) *Problem {
	if strings.HasPrefix(test, "_") {
		remedy := "names that start with _ are kept for later; rename or remove it"
		if meant := Nearest(test, []string{HostFile, MaintenanceFile}); meant != "" {
			remedy = "did you mean " + meant + "?"
		}
		if strings.HasPrefix(file, GroupsDir+"/") && test == "_"+HostListFile {
			remedy = "rename it to " + HostListFile + ": that is the group's list"
		}
		return &Problem{File: file, Message: fmt.Sprintf("%q is a reserved name", test), Remedy: remedy}
	}
	if err := events.ValidateTest(test); err != nil {
		remedy := ""
		if strings.Contains(test, ".") {
			remedy = "a test's file has no extension; rename or remove it"
		}
		return &Problem{File: file, Message: err.Error(), Remedy: remedy}
	}
	return nil
}
