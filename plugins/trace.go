package plugins

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"

	"github.com/dmonitor/dmonitor/plugins/frames"
)

// tracer is no check: only the prober runs it. It prints how the trace ended and whether the host answers a ping, and then one line for
// each router.
func tracer() plugin {
	return plugin{prefix + frames.Trace, "ADDRESS [-p PORT]", "finds the routers on the way to an address", openTrace}
}

func openTrace(c *call) func(context.Context) outcome {
	w := walk{}
	port := c.flags.Uint16P("port", "p", 0, "TCP port; without it, the trace uses pings")
	c.flags.DurationVar(&w.step, "wait", leastStep, "how long a router may be silent before the next one is asked")
	c.flags.IntVar(&w.expected, "expect", 0, "how many routers the path usually has")
	var to netip.Addr
	c.require(func() (err error) {
		to, err = netip.ParseAddr(c.host)
		if to = to.Unmap(); err != nil || to.Zone() != "" || !to.IsGlobalUnicast() {
			return errors.New("want the IP address of another machine")
		}
		return c.limits.allows(to)
	})
	return func(ctx context.Context) outcome {
		echo := make(chan string, 1)
		go func() { echo <- pingOnce(ctx, to) }()
		err := w.run(ctx, netip.AddrPortFrom(to, *port))
		pinged := <-echo
		if err != nil {
			return unknown("no trace: %v", err)
		}
		end, hops := w.path()
		if end == endUnreachable && len(hops) == 0 { // The ping has not left this node either.
			pinged = ""
		}
		o := good("%s%s", end, pinged)
		for _, h := range hops {
			if h.from.IsValid() {
				o.detail = append(o.detail, fmt.Sprintf("hop %s %d", h.from, h.took.Microseconds()))
			} else {
				o.detail = append(o.detail, "hop")
			}
		}
		return o
	}
}

// pingOnce returns " answered" or " silent", or nothing if this node can't ping. It repeats a ping that gets no answer.
func pingOnce(ctx context.Context, to netip.Addr) string {
	for range 2 {
		e := newEcho(to, 1)
		e.run(ctx, 0, repeatAfter)
		switch {
		case len(e.rtts) > 0:
			return " answered"
		case e.err != nil, ctx.Err() != nil:
			return ""
		}
	}
	return " silent"
}

// The ends of a trace, as events.TraceEnd has them, and the answer that ends none.
const (
	endConnected   = "connected"
	endRefused     = "refused"
	endUnreachable = "unreachable"
	endProhibited  = "prohibited"
	endSilent      = "silent"
	passedOn       = "passed" // a router says that the packet's hop limit is used up
)

// hopAnswer is the answer to a packet with a hop limit.
type hopAnswer struct {
	kind string     // an end, or passedOn; empty: none yet
	from netip.Addr // zero if it is no router: the host, or this node itself
	took time.Duration
}

// readICMPError reads what Linux stores about an ICMP error: a struct sock_extended_err, and the sender's struct sockaddr. The kind is
// empty for an error that says nothing about the path.
func readICMPError(data []byte, host, self netip.Addr) hopAnswer {
	const originICMP, originICMP6, sender = 2, 3, 16
	var a hopAnswer
	var exceeded, unreachable, filtered bool
	switch {
	case len(data) >= sender+8 && data[4] == originICMP:
		a.from = netip.AddrFrom4([4]byte(data[sender+4:]))
		code := data[6]
		exceeded, unreachable = data[5] == 11, data[5] == 3 && code != 4 // 4: the packet is too large
		filtered = code == 2 || code == 3 || code == 9 || code == 10 || code == 13
	case len(data) >= sender+24 && data[4] == originICMP6:
		a.from = netip.AddrFrom16([16]byte(data[sender+8:]))
		code := data[6]
		exceeded, unreachable = data[5] == 3, data[5] == 1
		filtered = code == 1 || code == 4 || code == 5 || code == 6
	}
	switch {
	case !exceeded && !unreachable:
		return hopAnswer{}
	case a.from == self && unreachable:
		return hopAnswer{kind: endUnreachable}
	case a.from == host && exceeded: // NAT gives the routers behind it the host's address.
		return hopAnswer{kind: passedOn}
	case a.from == host && filtered:
		return hopAnswer{kind: endRefused}
	case a.from == host: // That is NAT, too, so it doesn't show that the host is up.
		return hopAnswer{kind: endSilent}
	case exceeded:
		a.kind = passedOn
	case filtered:
		a.kind = endProhibited
	default:
		a.kind = endUnreachable
	}
	return a
}
