package feature

import (
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// interactiveSlack returns the files of Slack that have the setting answers or mention. An older node would refuse their settings, and post
// nothing. While it held the lease for answers, nobody would read the buttons.
func interactiveSlack(c *events.Contribution) (files []string) {
	for _, r := range c.AllRecipients() {
		if r.Interactive {
			files = append(files, confdir.AlertDir+"/"+r.Address)
		}
	}
	return files
}
