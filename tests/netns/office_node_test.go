//go:build netns

package netns

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

var (
	givenProgram = flag.String("program", "", "absolute path of the dmonitor that an office runs; default: it is built from this tree")
	givenCommit  = flag.String("commit", "", "the commit whose dmonitor an office runs")
)

// checkFiles has the file of each kind of check in an office.
var checkFiles = []struct{ test, text string }{
	{"ping", ""},
	{"http", ""},
	{"ssh", ""},
	{"tcp", "args: [-p, \"80\"]\n"},
	{"web", "url: http://{{host}}/\n"},
	{"own-curl", ""},
	{"own-bash", ""},
}

// On a busy machine, a plugin with a time limit of its own would fail for a healthy host. So these wait until the node ends them.
var ownPlugins = map[string]string{
	"check_own-curl": "#!/bin/sh\ncurl -fsS -o /dev/null \"http://$1/\" && echo OK || echo FAIL no page\n",
	"check_own-bash": "#!/bin/bash\n(exec 3<>/dev/tcp/$1/22) 2>&1 || exit 2\necho OK\n",
}

// target is a host with one check. The check has the host's name or its address.
type target struct {
	events.Check
	name, address string
	file          string
}

func (t target) byName() bool { return t.Host == t.name }

// publicTargets returns 50 hosts. Each kind of check occurs by name and by address, and in both public networks.
func publicTargets() (all []target) {
	const count = 50
	for i := range count {
		kind := checkFiles[i%len(checkFiles)]
		network := publicA
		if i >= count/2 {
			network = publicB
		}
		name := fmt.Sprintf("www%d.example.com", i+1)
		t := target{Host: name, Test: kind.test, name: name, address: fmt.Sprint(strings.TrimSuffix(network, "0/24"), i+1), file: kind.text}
		if i%2 == 1 {
			t.Host = t.address
		}
		all = append(all, t)
	}
	return all
}

// lanTargets are the checks of the host in the office.
var lanTargets = []target{{Host: addrs[web], Test: "ping"}, {Host: addrs[web], Test: "own-curl"}}

// startNode starts a node that has the default settings, apart from the interval.
func (o *office) startNode(nameServer, mailServer string) {
	o.t.Helper()
	files := map[string]string{"alert.d/ops@example.com": ""}
	for _, target := range slices.Concat(o.public, lanTargets) {
		files["hosts.d/"+target.String()] = target.file
	}
	o.node = rig.NewNodes(o.t, 1, files, "DMONITOR_SMTP_URL=smtp://"+mailServer, "DMONITOR_MAIL_FROM=dmonitor@example.com")[0]
	o.node.Set("DMONITOR_INTERVAL", "20s")
	o.node.Set("DMONITOR_FLAPPING", "4") // That is the default, which the rig changes.
	o.node.Set("DMONITOR_AGREE", "auto") // That is the default, too. Without it, an older program would be blind and blame nobody.
	for name, script := range ownPlugins {
		path := filepath.Join(o.node.Etc(), "plugins", name)
		rig.Write(o.t, path, script)
		if err := os.Chmod(path, 0o755); err != nil {
			o.t.Fatal(err)
		}
	}

	machine := o.machines[one]
	resolvConf := filepath.Join(o.t.TempDir(), "resolv.conf")
	rig.Write(o.t, resolvConf, "nameserver "+nameServer+"\n")
	machine.Run("", "mount", "--bind", resolvConf, "/etc/resolv.conf")
	o.node.Enter(machine)
	o.node.Starter = machine.Command().Args // Enter gives it only the machine's network, and not that file.

	o.node.LogFile = filepath.Join(rig.Root(o.t), ".cache", "uplink", o.t.Name()+".log")
	o.node.Use(rig.Program(o.t, *givenProgram, *givenCommit))
	o.node.Start()
	o.node.AwaitReady()
	rig.Hear(o.t, o.node.Connect(), events.NodeResults(o.node.Name), o.results.add)
}
