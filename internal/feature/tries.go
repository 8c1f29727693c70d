package feature

import (
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ringingAgain returns the files of calls that have the setting tries. An older node would refuse their settings, and place no call at all.
func ringingAgain(c *events.Contribution) (files []string) {
	for _, r := range c.AllRecipients() {
		if r.RingsAgain {
			files = append(files, confdir.AlertDir+"/"+r.Address)
		}
	}
	return files
}
