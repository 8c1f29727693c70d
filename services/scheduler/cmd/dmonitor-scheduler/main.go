// Command dmonitor-scheduler publishes this node's configuration and schedules the checks of all nodes. Its environment sets
// it up; --help lists the variables.
package main

import (
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/services/scheduler"
)

func main() {
	proc.Main("dmonitor-scheduler", "publishes this node's configuration and schedules the checks of all nodes", scheduler.Part)
}
