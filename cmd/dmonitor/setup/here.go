package setup

import (
	"cmp"
	"context"
	"errors"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
)

// checkMachines returns an error unless the options name either nodes or only this machine.
func checkMachines(o Options) error {
	namesOthers := len(o.Nodes)+len(o.Probers)+len(o.Remove) > 0
	switch {
	case o.Here && namesOthers:
		return errors.New("--here sets up only this machine. For several machines, leave it out and name each node as ssh reaches it, also this one")
	case !o.Here && len(o.Nodes) == 0:
		return errors.New("name the machines that should be nodes, such as root@tokyo.example.com, or write --here for only this machine")
	}
	return nil
}

// thisMachine returns the machine of --here. Its scripts must see the variables of the service, and not those of the admin's shell.
func thisMachine(environ []string) *machine {
	m := &machine{host: "localhost", environ: []string{}}
	m.Target = "this machine"
	m.Here = true
	for _, variable := range environ {
		if !strings.HasPrefix(variable, "DMONITOR_") {
			m.environ = append(m.environ, variable)
		}
	}
	return m
}

// shell returns a command that runs a line on the machine.
func (m *machine) shell(ctx context.Context, line string) *exec.Cmd {
	if !m.Here {
		return m.ssh(ctx, nil, line)
	}
	cmd := exec.CommandContext(ctx, "/bin/sh", "-c", line)
	cmd.Env = m.environ
	cmd.WaitDelay = time.Second
	return cmd
}

// checkRoot returns a refusal if the look at this machine has failed for a user who needs sudo.
func (m *machine) checkRoot(failure error) error {
	if !m.Here || failure == nil || os.Geteuid() == 0 {
		return nil
	}
	return plan.Refusal{Why: "setup needs root, and nothing was changed: " + failure.Error(), Remedy: "run the command as root, or with sudo"}
}

// fromOutside returns how ssh reaches the machine. For this machine, that is a guess.
func (m *machine) fromOutside() string {
	if !m.Here {
		return m.user() + m.host
	}
	env := variables(strings.Join(m.environ, "\n"))
	return cmp.Or(env["SUDO_USER"], env["USER"], "root") + "@" + m.Hostname
}
