// Command dmonitor-dashboard serves the page of a cluster. Environment variables configure it; --help lists them.
package main

import (
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/services/dashboard"
)

func main() {
	proc.Main("dmonitor-dashboard", "shows what is down, which nodes report it, and who was notified", dashboard.Part)
}
