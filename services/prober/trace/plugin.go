package trace

import (
	"net/netip"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins/frames"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
	"github.com/dmonitor/dmonitor/services/prober/trace/when"
)

const (
	// The tracer waits for a silent router a little longer than the host usually takes, so that only one packet arrives at the host.
	leastWait = 50 * time.Millisecond
	maxWait   = 400 * time.Millisecond
	// timeout is enough for events.MaxHops such waits.
	timeout = 20 * time.Second
)

// runOf returns the call of the tracer for a job.
func runOf(j *when.Job) events.Run {
	run := events.Run{Plugin: frames.Trace, Timeout: events.Millis(timeout), Args: []string{
		j.Address.String(), "--port=" + strconv.Itoa(int(j.Port)), "--expect=" + strconv.Itoa(j.Routers),
		"--wait=" + min(leastWait+j.RoundTrip*5/4, maxWait).String(),
	}}
	if j.Restricted {
		return run.Restricted()
	}
	return run
}

// parse returns the end, the echo and the hops that the tracer printed; nil if it printed something else.
func parse(v plugin.Verdict) *events.Trace {
	end, echo, _ := strings.Cut(v.Output, " ")
	t := &events.Trace{End: events.TraceEnd(end), Echo: events.Echo(echo)}
	ended := t.End.Reached() || t.End == events.TraceUnreachable || t.End == events.TraceProhibited || t.End == events.TraceSilent
	if v.Status != events.OK || !ended || t.Echo != "" && t.Echo != events.EchoAnswered && t.Echo != events.EchoSilent {
		return nil
	}
	for line := range strings.Lines(v.Detail) {
		switch words := strings.Fields(line); {
		case len(words) == 0 || words[0] != "hop":
		case len(t.Hops) == events.MaxHops:
			return nil
		case len(words) == 3:
			address, err := netip.ParseAddr(words[1])
			micros, errTime := strconv.ParseUint(words[2], 10, 32)
			if err != nil || errTime != nil {
				return nil
			}
			t.Hops = append(t.Hops, events.Hop{Address: address, Took: events.Millis(time.Duration(micros) * time.Microsecond)})
		default:
			t.Hops = append(t.Hops, events.Hop{})
		}
	}
	return t
}
