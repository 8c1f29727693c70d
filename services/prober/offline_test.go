package prober

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
	"github.com/dmonitor/dmonitor/services/prober/retry"
	"github.com/dmonitor/dmonitor/services/prober/uplink"
)

// homeAddresses are the hosts that a node at home checks.
var homeAddresses = map[string]netip.Addr{
	"shop":    netip.MustParseAddr("198.51.100.1"),
	"blog":    netip.MustParseAddr("198.51.100.2"),
	"nas":     netip.MustParseAddr("192.168.1.5"),
	"printer": netip.MustParseAddr("2001:db8:1::5"), // in the node's own network
	"office":  netip.MustParseAddr("10.8.0.5"),      // behind the shop, as behind a VPN
	"dyndns":  netip.MustParseAddr("203.0.113.9"),   // the router's own, which answers without the uplink
	"tunnel":  netip.MustParseAddr("100.64.0.5"),
	"rack1":   netip.MustParseAddr("192.0.2.1"), // near, but behind the uplink
	"rack2":   netip.MustParseAddr("192.0.2.2"),
	"rack3":   netip.MustParseAddr("192.0.2.3"),
}

// home is a node behind a router, with its network and its plugins. The test "http" is an included plugin, and "own" is not.
type home struct {
	Runner
	t        *testing.T
	data     string
	problems problemtest.List
	prober   *Prober
	stop     func()

	offline, resolverDead       atomic.Bool
	busyRouter                  atomic.Bool
	losesNext                   atomic.Bool // canary
	canaries, lookups, connects atomic.Int64
	resolverTakes               atomic.Int64
	fates                       sync.Map // by host: "dark" or "refuses"
	results                     sync.Map // by id
	jobs                        int
	interval                    time.Duration // a minute if it is 0
}

// inHome runs a test in fake time, with a node that has run these checks once while all was well.
func inHome(t *testing.T, checks string, test func(*home)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		h := &home{t: t, data: t.TempDir()}
		h.start()
		defer func() { h.stop() }()
		h.want(checks, events.OK)
		time.Sleep(10 * time.Second)
		test(h)
	})
}

func (h *home) start() {
	p, err := New(Options{Bus: &bus.Bus{}, Node: "home", PluginDirs: []string{h.data}})
	if err != nil {
		h.t.Fatal(err)
	}
	p.runner = h
	p.outbox.send = func(r events.Result) { h.results.Store(r.ID, r) }
	parents := map[string][]events.Check{"office": {{Host: "shop", Test: "http"}}}
	p.uplink = uplink.New(uplink.Options{Network: h, Data: h.data, Problems: &h.problems, Parents: func(host string) []events.Check { return parents[host] }})
	ctx, cancel := context.WithCancel(h.t.Context())
	var ticking sync.WaitGroup
	ticking.Go(func() {
		for tick := time.Tick(time.Second); ctx.Err() == nil; <-tick {
			p.uplink.Tick(ctx)
		}
	})
	h.prober = p
	h.stop = func() {
		cancel()
		ticking.Wait()
		p.uplink.Close()
	}
}

// run runs checks at the same time, and returns their results.
func (h *home) run(checks string) (results []events.Result) {
	first := h.jobs
	for name := range strings.FieldsSeq(checks) {
		c, _ := events.ParseCheck(name)
		run := events.Run{Check: c, Plugin: c.Test, Timeout: events.Millis(10 * time.Second)}
		h.prober.handleJob(h.t.Context(), events.Job{ID: fmt.Sprint(h.jobs), Run: run, Interval: events.Millis(cmp.Or(h.interval, time.Minute))})
		h.jobs++
	}
	h.prober.runs.Wait()
	h.prober.outbox.flush()
	for id := first; id < h.jobs; id++ {
		stored, _ := h.results.Load(fmt.Sprint(id))
		r, _ := stored.(events.Result)
		results = append(results, r)
	}
	return results
}

func (h *home) want(checks string, status events.Status) {
	h.t.Helper()
	for _, r := range h.run(checks) {
		if r.Status != status || status == events.Unknown && r.FailedTries > 0 {
			h.t.Errorf("%s is %s after %d failed tries (%s), want %s", r.Check, r.Status, r.FailedTries, r.Output, status)
		}
	}
}

func (h *home) isSilent(host string) bool {
	fate, _ := h.fates.Load(host)
	isNear := host == "nas" || host == "printer" || host == "dyndns"
	return fate == "dark" || h.offline.Load() && !isNear
}

func (h *home) Run(ctx context.Context, run events.Run, _ ...plugin.Secret) plugin.Answer {
	a := plugin.Answer{Path: "check", Started: time.Now(), Status: events.OK}
	run.Host, _, _ = strings.Cut(run.Host, ":")
	probe := events.Probe{Address: homeAddresses[run.Host], Port: 80}
	isNear := run.Host == "dyndns" || strings.HasPrefix(run.Host, "rack")
	if !isNear || h.busyRouter.Load() {
		probe.Connect = events.Millis(20 * time.Millisecond)
	}
	switch fate, _ := h.fates.Load(run.Host); {
	case fate == "refuses":
		a.Status = events.Fail
		probe.Failed, probe.Fault = events.PhaseConnect, events.FaultRefused
	case h.isSilent(run.Host):
		a.Status = events.Fail
		probe.Failed, probe.Fault = events.PhaseConnect, events.FaultTimeout
		select {
		case <-time.After(run.Timeout.Duration() - early):
		case <-ctx.Done():
			a.Stopped = true
		}
	case run.Test == "own" && h.resolverDead.Load():
		a.Status = events.Fail
	}
	if run.Test == "http" {
		a.Probe, a.Retry = &probe, retry.Harmless
	}
	a.Elapsed = time.Since(a.Started)
	return a
}

func (h *home) resolves(ctx context.Context) bool {
	if h.offline.Load() || h.resolverDead.Load() {
		<-ctx.Done()
		return false
	}
	time.Sleep(time.Duration(h.resolverTakes.Load()))
	return true
}

func (h *home) AnswersCanary(ctx context.Context) bool {
	h.canaries.Add(1)
	if h.losesNext.Swap(false) {
		<-ctx.Done()
		return false
	}
	return h.resolves(ctx)
}

func (h *home) Address(ctx context.Context, host string) (netip.Addr, error) {
	h.lookups.Add(1)
	if !h.resolves(ctx) {
		return netip.Addr{}, errors.New("no answer")
	}
	return homeAddresses[host], nil
}

func (h *home) Replies(ctx context.Context, peer netip.AddrPort) bool {
	h.connects.Add(1)
	for host, address := range homeAddresses {
		if address == peer.Addr() && !h.isSilent(host) {
			return true
		}
	}
	<-ctx.Done()
	return false
}

func (h *home) Own() []netip.Prefix { return []netip.Prefix{netip.MustParsePrefix("2001:db8:1::2/64")} }

const (
	outsideChecks = "shop/http shop/own shop:8443/own blog/http office/http office/own tunnel/http"
	insideChecks  = "nas/http nas/own printer/http printer/own disk/own"
	homeChecks    = outsideChecks + " " + insideChecks
)

func TestOfflineNodeBlamesOnlyItsOwnNetwork(t *testing.T) {
	inHome(t, homeChecks, func(h *home) {
		h.offline.Store(true)
		for _, host := range []string{"nas", "printer", "disk", "blog"} {
			h.fates.Store(host, "dark")
		}
		h.want(outsideChecks, events.Unknown)
		h.want(insideChecks, events.Fail)

		h.fates.Store("shop", "refuses") // A reply counts.
		h.want("shop/http", events.Fail)
		h.fates.Delete("shop")

		h.offline.Store(false)
		time.Sleep(3 * time.Second)
		h.want("shop/http shop/own office/http", events.OK)
		h.want("blog/http", events.Fail)
	})
}

func TestDarkHostsAreDownWhileTheUplinkWorks(t *testing.T) {
	for _, takes := range []time.Duration{0, 2 * time.Second} {
		inHome(t, homeChecks, func(h *home) {
			h.resolverTakes.Store(int64(takes))
			for host := range homeAddresses {
				h.fates.Store(host, "dark")
			}
			before := h.canaries.Load()
			h.want(outsideChecks, events.Fail)
			if asked := h.canaries.Load() - before; asked > 4*(1+int64(takes/(2*time.Second))) { // A slow one is repeated.
				t.Errorf("%d canaries for two tries of six checks: they don't share them", asked)
			}
		})
	}
}

func TestRunAbstainsIfTheUplinkReturnsDuringIt(t *testing.T) {
	inHome(t, homeChecks, func(h *home) {
		h.offline.Store(true)
		time.AfterFunc(6*time.Second, func() { h.offline.Store(false) })
		h.want("shop/own", events.Unknown)
	})
}

func TestHurriedJobFailsWithinASecond(t *testing.T) {
	inHome(t, "shop/http", func(h *home) {
		h.fates.Store("shop", "refuses")
		began := time.Now()
		run := events.Run{Host: "shop", Test: "http", Plugin: "http", Timeout: events.Millis(10 * time.Second)}
		h.prober.handleJob(h.t.Context(), events.Job{ID: "extent", Run: run, Interval: events.Millis(time.Minute), Hurried: true})
		h.prober.runs.Wait()
		if took := time.Since(began); took != time.Second {
			t.Errorf("its three tries took %v", took)
		}
	})
}

func TestDeadResolverHidesNoHost(t *testing.T) {
	inHome(t, homeChecks, func(h *home) {
		h.resolverDead.Store(true)
		h.fates.Store("blog", "dark")
		began := time.Now()
		h.want("blog/http", events.Fail)
		if waited := time.Since(began) - 2*(10*time.Second-early); waited > time.Second {
			t.Errorf("the proof has delayed the vote by %v", waited)
		}
		if r := h.run("shop/own")[0]; r.Status != events.Unknown || !strings.Contains(r.Output, "resolver") {
			t.Errorf("a plugin that needs the resolver is %s: %s", r.Status, r.Output)
		}
		if h.prober.uplink.IsOffline() {
			t.Error("the node is offline, although the shop answers")
		}

		h.resolverDead.Store(false)
		h.fates.Store("shop", "refuses")
		time.Sleep(11 * time.Second)
		h.want("shop/own", events.Fail)
	})
}

func TestNearAddressesProveNothing(t *testing.T) {
	inHome(t, "shop/http tunnel/http printer/http nas/http", func(h *home) {
		h.resolverDead.Store(true)
		h.fates.Store("shop", "dark")
		h.want("shop/http", events.Unknown)
	})
}

func TestNetworkWithoutTheInternetCountsEveryFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := &home{t: t, data: t.TempDir()}
		h.offline.Store(true)
		h.start()
		defer h.stop()
		for end := time.Now().Add(25 * time.Minute); time.Now().Before(end); time.Sleep(time.Minute) {
			h.want("shop/http shop/own", events.Fail)
		}
		if h.canaries.Load() != 3*2 || h.lookups.Load()+h.connects.Load() > 0 { // A silent canary is repeated once.
			t.Errorf("%d canaries, %d lookups and %d connections in 25 minutes", h.canaries.Load(), h.lookups.Load(), h.connects.Load())
		}
	})
}

func TestHealthyChecksSendNothingMore(t *testing.T) {
	inHome(t, homeChecks, func(h *home) {
		for range 30 {
			h.want(homeChecks, events.OK)
			time.Sleep(time.Minute)
		}
		if h.canaries.Load() != 1 || h.lookups.Load() != 6 || h.connects.Load() > 0 {
			t.Errorf("%d canaries, %d lookups for 6 own plugins, and %d connections", h.canaries.Load(), h.lookups.Load(), h.connects.Load())
		}
	})
	inHome(t, "nas/http", func(h *home) {
		if h.canaries.Load() > 0 {
			t.Error("a node that checks only its own network has asked for the Internet")
		}
	})
}

func TestOfflineIsAProblemAfterAMinuteAndSurvivesARestart(t *testing.T) {
	inHome(t, homeChecks, func(h *home) {
		h.offline.Store(true)
		h.want("shop/http", events.Unknown)
		time.Sleep(55 * time.Second)
		if len(h.problems.All()) > 0 {
			t.Errorf("too early: %v", &h.problems)
		}
		time.Sleep(5 * time.Second)
		if p := h.problems.At(problem.KindOffline); !p.Urgent {
			t.Errorf("after a minute: %v", &h.problems)
		}

		h.stop()
		h.start()
		if !h.prober.uplink.IsOffline() {
			t.Error("after a restart, the node says that it is online")
		}
		h.want(outsideChecks, events.Unknown)

		time.Sleep(time.Minute)
		h.offline.Store(false)
		time.Sleep(4 * time.Second)
		if h.prober.uplink.IsOffline() || len(h.problems.All()) > 0 {
			t.Errorf("the uplink is back, but: %v", &h.problems)
		}
	})
}

// Suppose somebody moves a node into a network without the Internet, and removes the checks of hosts there.
func TestNodeWithoutChecksOutsideIsNotOffline(t *testing.T) {
	inHome(t, homeChecks, func(h *home) {
		h.offline.Store(true)
		h.want("shop/http", events.Unknown)
		time.Sleep(5 * time.Minute)
		before := h.canaries.Load()
		h.want("nas/http nas/own", events.OK)
		time.Sleep(time.Hour)
		if h.prober.uplink.IsOffline() || h.canaries.Load() > before {
			t.Errorf("the node still misses the Internet, and has sent %d more canaries", h.canaries.Load()-before)
		}
		h.want("shop/http", events.Unknown)
	})
}

func TestOneLostCanaryDuringAHangDelaysNoAlarm(t *testing.T) {
	inHome(t, "shop/http shop/own", func(h *home) {
		h.fates.Store("shop", "dark")
		for _, check := range []string{"shop/http", "shop/own"} {
			h.losesNext.Store(true)
			h.want(check, events.Fail)
		}
	})
}

func TestOwnPluginAbstainsIfTheUplinkReturnsJustAfterIt(t *testing.T) {
	inHome(t, "shop/own", func(h *home) {
		h.resolverDead.Store(true)
		time.AfterFunc(100*time.Millisecond, func() { h.resolverDead.Store(false) })
		h.want("shop/own", events.Unknown)
	})
}

func TestRoutersOwnAddressProvesNothing(t *testing.T) {
	for _, checks := range []string{"shop/http", "shop/http blog/http"} {
		inHome(t, checks, func(h *home) {
			h.want("dyndns/http", events.OK)
			h.busyRouter.Store(true)
			h.want("dyndns/http", events.OK)
			h.offline.Store(true)
			h.want(checks, events.Unknown)
		})
	}
}

// After a power cut, the router is back before its uplink.
func TestRoutersOwnAddressProvesNothingAfterARestart(t *testing.T) {
	inHome(t, "shop/http dyndns/http", func(h *home) {
		h.stop()
		h.offline.Store(true)
		h.start()
		for _, isBusy := range []bool{true, false} {
			h.busyRouter.Store(isBusy)
			h.want("dyndns/http", events.OK)
			h.want("shop/http", events.Unknown)
		}
	})
}

func TestNearHostsProveTheUplinkOfADataCentre(t *testing.T) {
	for _, checks := range []string{"rack1/http rack2/http", "shop/http rack1/http rack2/http rack3/http"} {
		inHome(t, checks, func(h *home) {
			dies := strings.Fields(checks)[0]
			h.resolverDead.Store(true)
			h.fates.Store(strings.TrimSuffix(dies, "/http"), "dark")
			h.want(dies, events.Fail)
		})
	}
}

func TestRestartedNodeStaysOfflineUntilItsNextCheck(t *testing.T) {
	inHome(t, "shop/http", func(h *home) {
		h.interval = time.Hour
		h.want("shop/http", events.OK)
		h.offline.Store(true)
		h.want("shop/http", events.Unknown)
		h.stop()
		h.start()
		time.Sleep(time.Hour)
		if !h.prober.uplink.IsOffline() {
			t.Error("the node says that it is online")
		}
	})
}
