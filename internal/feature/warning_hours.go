package feature

import (
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// timingWarnings returns the files whose recipients an older node would notify of warnings at night.
func timingWarnings(c *events.Contribution) (files []string) {
	for _, r := range c.AllRecipients() {
		if len(r.WarningHours) > 0 {
			files = append(files, confdir.AlertDir+"/"+r.Address)
		}
	}
	return files
}
