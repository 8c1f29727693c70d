package pipeline

import (
	"fmt"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/bench/floor"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// kind is a kind of check, and how each program is asked for it.
type kind struct {
	name   string
	target target
	ours   []string // plugin and arguments
	nagios []string // the same of Debian's monitoring-plugins
	module string   // of blackbox_exporter
}

// program is the name of the kind that any executable does: here one that only prints OK. Nobody serves it.
const program = "program"

func kinds(targets map[string]target, only ...string) (all []kind) {
	for _, name := range only {
		t := targets[name]
		k := kind{name: name, target: t, module: "{prober: " + name + "}"}
		switch name {
		case "http":
			k.ours, k.nagios = []string{"http", t.host, "-p", t.port}, []string{"check_http", "-I", t.host, "-p", t.port}
		case "https":
			k.ours = []string{"https", t.host, "-p", t.port, "--insecure"}
			k.nagios = []string{"check_http", "-S", "-I", t.host, "-p", t.port}
			k.module = "{prober: http, http: {tls_config: {insecure_skip_verify: true}}}"
		case "tcp":
			k.ours, k.nagios = []string{"tcp", t.host, "-p", t.port}, []string{"check_tcp", "-H", t.host, "-p", t.port}
		case "ping":
			k.ours, k.nagios = []string{"ping", t.host, "-p", "1"}, []string{"check_icmp", "-H", t.host, "-n", "1"}
			k.module = "{prober: icmp}"
		case "dns":
			k.ours = []string{"dns", t.host, "-p", t.port, "-l", "www.example.com"}
			k.nagios = []string{"check_dig", "-H", t.host, "-p", t.port, "-l", "www.example.com"}
			k.module = "{prober: dns, dns: {query_name: www.example.com, query_type: A, transport_protocol: udp}}"
		case program:
			k.ours, k.module = []string{program, "127.0.0.1"}, ""
		}
		all = append(all, k)
	}
	return all
}

// contender is a way to run checks.
type contender struct {
	name  string
	can   func(k kind) bool
	once  func(b *testing.B, window time.Duration) cost // measures itself, instead of what follows
	pid   func() []int                                  // its processes, without their children
	start func(b *testing.B, k kind) (stop func())      // starts checks at the usual rate
	count func(b *testing.B, k kind) int64              // checks so far; nil: what the target has served
}

// cost is the processor time of one check, and how many there were per second.
type cost struct {
	cpu  time.Duration
	rate float64
}

// On a busy machine a contender may never reach its rate, or not run at all. That is no fault of the program that is measured.
const (
	settle = 15 * time.Second // how long it may take to reach its rate; the time of one check is much the same without
	giveUp = time.Minute      // how long it may take until the first check
)

// measure makes a contender run checks until it has reached its rate, and then for so long. It returns false if none ran.
func (c contender) measure(b *testing.B, k kind, window time.Duration) (cost, bool) {
	b.Helper()
	if c.once != nil {
		return c.once(b, window), true
	}
	count := func() int64 {
		if c.count != nil {
			return c.count(b, k)
		}
		return k.target.served()
	}
	perSecond := func(pause time.Duration) float64 {
		n, start := count(), time.Now()
		time.Sleep(pause)
		return float64(count()-n) / time.Since(start).Seconds()
	}
	stop := c.start(b, k)
	for begin, now := time.Now(), 0.0; now < 0.9*rate && (now == 0 || time.Since(begin) < settle); now = perSecond(time.Second) {
		if time.Since(begin) > giveUp {
			stop()
			return cost{}, false
		}
	}
	n, start, before := count(), time.Now(), rig.CPU(b, c.pid()...)
	time.Sleep(window)
	cpu, ran, took := rig.CPU(b, c.pid()...)-before, count()-n, time.Since(start)
	stop()
	rig.Until(b, fmt.Sprintf("%s: no more %s", c.name, k.name), func() bool { return perSecond(200*time.Millisecond) < 0.1*rate })
	if ran == 0 {
		return cost{}, false
	}
	return cost{cpu / time.Duration(ran), float64(ran) / took.Seconds()}, true
}

// plain is the floor: a loop in Go that sends the same requests.
func plain(b *testing.B, loop string) contender {
	b.Helper()
	var pid int
	return contender{
		name: plainLoop, can: isRequest, pid: func() []int { return []int{pid} },
		start: func(b *testing.B, k kind) (stop func()) {
			address := k.target.address()
			if k.name == "ping" {
				address = k.target.host
			}
			pid, stop = floor.Start(b, loop, k.name, address, fmt.Sprint(rate))
			return stop
		},
	}
}
