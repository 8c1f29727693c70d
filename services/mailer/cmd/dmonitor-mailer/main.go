// Command dmonitor-mailer notifies people of outages. Environment variables configure it; --help lists them.
package main

import (
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/services/mailer"
)

func main() {
	proc.Main("dmonitor-mailer", "notifies people of outages", mailer.Part)
}
