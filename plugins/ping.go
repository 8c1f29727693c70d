package plugins

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// Defaults of check_ping: five packets in 0.4 s, and 2 s for the last reply. No reply on earth takes longer, even over
// satellites.
const (
	defaultPackets  = 5
	maxPackets      = 100
	defaultSpacing  = 100 * time.Millisecond
	defaultPingWait = 2 * time.Second
	maxPinged       = 4 // addresses
)

// pinger has the options of check_ping.
type pinger struct {
	call          *call
	packets       uint
	spacing, wait timeSpan
	warn, crit    pingBound
}

// ping implements check_ping: one reply to any of the packets, from any address of the host, means that it is up. It ends
// when every packet has been answered, or --wait after the last one was sent.
func ping(c *call) func(context.Context) outcome {
	p := &pinger{call: c, spacing: timeSpan(defaultSpacing), wait: timeSpan(defaultPingWait)}
	c.flags.UintVarP(&p.packets, "packets", "p", defaultPackets, fmt.Sprintf("packets to send to each address, at most %d", maxPackets))
	c.flags.VarP(&p.spacing, "interval", "i", "time between two packets")
	c.flags.VarP(&p.wait, "wait", "W", "how long to wait for the last reply")
	c.flags.VarP(&p.warn, "warning", "w", "warning if replies take longer, or more packets are lost")
	c.flags.VarP(&p.crit, "critical", "c", "fail if replies take longer, or more packets are lost")
	c.require(func() error {
		if p.packets == 0 || p.packets > maxPackets {
			return fmt.Errorf("packets %d: want 1 to %d", p.packets, maxPackets)
		}
		return nil
	})
	return p.run
}

func (p *pinger) run(ctx context.Context) outcome {
	echoes, err := p.pingAll(ctx)
	if err != nil {
		return broken(err)
	}
	best := echoes[0]
	for _, e := range echoes {
		if len(e.rtts) > len(best.rtts) {
			best = e
		}
	}
	switch {
	case len(best.rtts) > 0:
		p.call.course.noteReplies(best.to, best.rta(), best.lostSome())
		return p.judge(best)
	case errors.Is(ctx.Err(), context.Canceled):
		return unknown("interrupted while waiting for a reply")
	}
	return p.silence(echoes)
}

// errIncomplete is returned for an address that did not answer every packet. Another address may do better.
var errIncomplete = errors.New("not every packet was answered")

// pingAll pings all addresses as soon as they are known, each on its own socket, until one has answered every packet.
func (p *pinger) pingAll(ctx context.Context) ([]*echo, error) {
	won, failed, err := tryHost(ctx, p.call, p.call.host, trial[*echo]{transport: icmpTransport, limit: maxPinged, try: p.pingOne})
	if err != nil {
		return nil, err
	}
	if won != nil {
		return []*echo{won.got}, nil
	}
	var echoes []*echo
	for _, a := range failed {
		if a.got == nil { // it broke
			return nil, a.err
		}
		echoes = append(echoes, a.got)
	}
	return echoes, nil
}

// pingOne pings one address. The error says why not every packet was answered.
func (p *pinger) pingOne(ctx context.Context, a netip.Addr) (*echo, error) {
	e := newEcho(a, int(p.packets))
	e.run(ctx, time.Duration(p.spacing), time.Duration(p.wait))
	switch {
	case len(e.rtts) == e.count:
		return e, nil
	case len(e.rtts) > 0:
		return e, errIncomplete
	case e.err != nil:
		return e, ownError{e.err}
	case e.routerError != "":
		return e, syscall.EHOSTUNREACH
	}
	return e, cmp.Or(ctx.Err(), context.DeadlineExceeded)
}

func (p *pinger) judge(e *echo) outcome {
	rta, loss := e.rta(), 100*float64(e.count-len(e.rtts))/float64(e.count)
	o := good("%d of %d replies from %s in %s", len(e.rtts), e.count, e.to, fineSpan(rta))
	ms := float64(rta) / float64(time.Millisecond)
	switch {
	case p.crit.exceeded(ms, loss):
		o.exit, o.text = exitFail, o.text+": worse than "+p.crit.String()
	case p.warn.exceeded(ms, loss):
		o.exit, o.text = exitWarning, o.text+": worse than "+p.warn.String()
	}
	o.perf = []string{
		fmt.Sprintf("rta=%.3fms;%s;%s;0", ms, p.warn.ms(), p.crit.ms()),
		fmt.Sprintf("pl=%.0f%%;%s;%s;0;100", loss, p.warn.percent(), p.crit.percent()),
	}
	return o
}

// silence returns the outcome without any reply. The host is at fault if at least one address was pinged and did not
// respond.
func (p *pinger) silence(echoes []*echo) outcome {
	var silent, unable []string
	for _, e := range echoes {
		switch {
		case e.err != nil:
			unable = append(unable, fmt.Sprintf("%s: %v", e.to, e.err))
		case e.routerError != "":
			silent = append(silent, fmt.Sprintf("%s (%s)%s", e.to, e.routerError, ipv6Hint(e.to)))
		default:
			silent = append(silent, e.to.String()+ipv6Hint(e.to))
		}
	}
	if len(silent) == 0 {
		return broken(own("can't ping %s", strings.Join(unable, "; ")))
	}
	elapsed, _ := p.call.elapsed()
	o := fail("no reply from %s to %d packets within %s", strings.Join(silent, ", "), p.packets, fineSpan(elapsed))
	if p.call.host != echoes[0].to.String() {
		o.text += " (" + p.call.host + ")"
	}
	o.perf = []string{fmt.Sprintf("pl=100%%;%s;%s;0;100", p.warn.percent(), p.crit.percent())}
	o.detail = unable
	return o
}

// pingBound is a limit in the format of Nagios plugins: round trip in milliseconds and loss in percent, "100,20%".
type pingBound struct {
	set       bool
	rta, loss float64
}

func (b *pingBound) exceeded(rta, loss float64) bool { return b.set && (rta > b.rta || loss > b.loss) }

// ms and percent return the two limits as perfdata; empty if there is none.
func (b *pingBound) ms() string { return b.format(b.rta) }

func (b *pingBound) percent() string { return b.format(b.loss) }

func (b *pingBound) format(v float64) string {
	if !b.set {
		return ""
	}
	return strconv.FormatFloat(v, 'f', -1, 64)
}

// Set implements pflag.Value.
func (b *pingBound) Set(s string) error {
	rta, loss, ok := strings.Cut(s, ",")
	ms, err := strconv.ParseFloat(rta, 64)
	percent, err2 := strconv.ParseFloat(strings.TrimSuffix(loss, "%"), 64)
	if !ok || err != nil || err2 != nil || !(ms >= 0) || !(percent >= 0 && percent <= 100) {
		return fmt.Errorf("%s: want milliseconds and loss, such as 100,20%%", quote(s))
	}
	*b = pingBound{set: true, rta: ms, loss: percent}
	return nil
}

// String implements pflag.Value.
func (b *pingBound) String() string {
	if !b.set {
		return ""
	}
	return b.ms() + "," + b.percent() + "%"
}

// Type implements pflag.Value; it names the value in --help.
func (b *pingBound) Type() string { return "MS,LOSS%" }
