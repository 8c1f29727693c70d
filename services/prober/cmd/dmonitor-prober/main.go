// Command dmonitor-prober is a remote node of dmonitor: it runs plugins for the other nodes and publishes the results. Its
// environment sets it up; --help lists the variables.
package main

import (
	"errors"
	"os"

	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/services/prober"
)

const name = "dmonitor-prober"

func main() {
	if len(os.Args) == 1 {
		if err := useCreds(); err != nil {
			os.Exit(proc.Fail(os.Stderr, name, err))
		}
	}
	proc.Main(name, "runs plugins and publishes their results", prober.Part, proc.Plain)
}

// useCreds sets what follows from this node's credentials.
func useCreds() error {
	settings, err := prober.FromCreds(os.Environ())
	for name, value := range settings {
		err = errors.Join(err, os.Setenv(name, value))
	}
	return err
}
