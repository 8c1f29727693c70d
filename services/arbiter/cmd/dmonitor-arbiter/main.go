// Command dmonitor-arbiter judges results and declares outages. Environment variables configure it; --help lists them.
package main

import (
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/services/arbiter"
)

func main() {
	proc.Main("dmonitor-arbiter", "declares outages when enough sites report DOWN", arbiter.Part)
}
