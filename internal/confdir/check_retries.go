package confdir

import "github.com/dmonitor/dmonitor/pkg/events"

// refuseRetries reports the key retries in a check that is never tried again.
func (p *checkParser) refuseRetries() {
	if p.def.Retries == nil || *p.def.Retries == 0 {
		return
	}
	switch p.def.Plugin {
	case events.BeatPlugin:
		p.report(p.at["retries"], "retries: a heartbeat check has none, it waits for the job to report",
			"write grace to give the job more time, or failures to allow some failed runs")
	case "domain":
		p.report(p.at["retries"], "retries: the plugin domain has none, because registries block clients that ask often", "remove the line")
	}
}
