package plugin

import (
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins/frames"
	"github.com/dmonitor/dmonitor/services/prober/retry"
)

// adviceWords has the word in the evidence for each advice.
var adviceWords = []frames.Advice{retry.IfAsked: frames.RetryIfAsked, retry.Harmless: frames.RetryHarmless, retry.Never: frames.RetryNever}

// CutAdvice returns the evidence without the advice about retries, and that advice. An older program gives none, which is retry.IfAsked.
func CutAdvice(evidence []byte) ([]byte, retry.Advice) {
	rest, word := frames.CutAdvice(evidence)
	return rest, retry.Advice(max(slices.Index(adviceWords, word), 0))
}

// AddAdvice undoes CutAdvice.
func AddAdvice(evidence []byte, a retry.Advice) []byte {
	return frames.AddAdvice(evidence, adviceWords[a])
}

// readProbe returns the evidence of an included plugin, or nil if there is none. It leaves out addresses and names that are part of a secret.
func readProbe(evidence []byte, secrets []Secret) *events.Probe {
	var p events.Probe
	if len(evidence) == 0 || p.UnmarshalJSON(evidence) != nil {
		return nil
	}
	for _, s := range secrets {
		secret := strings.ToLower(s.Value.Reveal())
		if strings.Contains(secret, p.Host) || strings.Contains(p.Host, secret) {
			p.Host = ""
		}
		shows := func(a netip.Addr) bool { return strings.Contains(secret, a.String()) }
		if shows(p.Address) {
			p.Address, p.Port = netip.Addr{}, 0
		}
		p.Others = slices.DeleteFunc(p.Others, func(a events.Attempt) bool { return shows(a.Address) })
		if slices.ContainsFunc(p.Named, shows) {
			p.Named = nil
		}
	}
	return &p
}

// readReply returns the explanation of a failed reply, unless the check has a secret. The plugin knows its logins and cookies, but not
// what looks like a secret in a URL or a body.
func readReply(evidence []byte, run events.Run, secrets []Secret) string {
	reply := frames.ReadExplanation(evidence)
	if reply == "" || len(secrets) > 0 {
		return ""
	}
	if run.Plugin == events.RestrictedPlugin { // Shown would mask even its harmless headers. The others are among the secrets.
		run.Plugin = ""
	}
	if _, _, masked := run.Shown(); masked {
		return ""
	}
	return reply
}

// Response returns how long the host took by the plugin's own measurement, or 0 if it has none. For an included plugin that is the
// sum of the phases, or the round trip of a ping. Other plugins have it in their perfdata, as time or rta.
func (a *Answer) Response() events.Millis {
	switch p := a.Probe; {
	case p == nil:
		return responseIn(a.Perf, a.Elapsed)
	case p.Transport != events.TransportICMP:
		return p.Name + p.Connect + p.TLS + p.Answer
	case p.Failed == "":
		return p.Connect
	}
	return 0
}

// responseIn returns the first entry of perfdata that is a response time. A value above the time of the run is none, such as a backup's time.
func responseIn(perf []events.Perf, run time.Duration) events.Millis {
	for _, p := range perf {
		if p.Label != "time" && p.Label != "rta" {
			continue
		}
		var unit time.Duration
		switch p.Unit {
		case "s":
			unit = time.Second
		case "ms":
			unit = time.Millisecond
		case "us":
			unit = time.Microsecond
		}
		if d := p.Value * float64(unit); d > 0 && d <= float64(run) {
			return events.Millis(time.Duration(d).Round(time.Microsecond))
		}
	}
	return 0
}
