package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// entrances asks the nodes where jobs report to them, because a command lacks the settings of the service. The node that the command is
// connected to comes first, unless only others can be reached from elsewhere.
func entrances(ctx context.Context, b *bus.Bus, c events.Check) []beat.Entrance {
	return entrancesIn(store.NewBeats(b).Ask(ctx, c, nil), b)
}

func entrancesIn(answers []beat.Answer, b *bus.Bus) (all []beat.Entrance) {
	here := b.Conn().ConnectedServerName()
	rank := func(a beat.Answer) (n int) {
		if a.Entrance.Local {
			n += 2
		}
		if a.Node != here {
			n++
		}
		return n
	}
	slices.SortFunc(answers, func(a, b beat.Answer) int { return cmp.Or(rank(a)-rank(b), strings.Compare(a.Node, b.Node)) })
	for _, a := range answers {
		if addsANode(a.Entrance, all) {
			all = append(all, a.Entrance)
		}
	}
	return all
}

// addsANode reports whether a job that has some entrances reaches another node with one more. Loopback addresses count only if there are no
// others, and only if their hosts differ: then the nodes share one machine.
func addsANode(next beat.Entrance, has []beat.Entrance) bool {
	if next.URL == "" || slices.Contains(has, next) {
		return false
	}
	rulesItOut := func(one beat.Entrance) bool { return !one.Local || hostOfEntrance(one) == hostOfEntrance(next) }
	return !next.Local || !slices.ContainsFunc(has, rulesItOut)
}

func hostOfEntrance(e beat.Entrance) string {
	u, err := url.Parse(e.URL)
	if err != nil {
		return ""
	}
	return u.Hostname()
}

// beatAddresses returns the address of a heartbeat check at each entrance, and what people must know about them. unknown is why there is
// no secret.
func beatAddresses(e *proc.Env, at []beat.Entrance, secret events.SecretValue, unknown error, c events.Check) (addresses []string, note string) {
	if unknown == nil {
		unknown = beat.ValidateSecret(secret)
	}
	if unknown != nil {
		return nil, "its address can't be shown here: " + unknown.Error()
	}
	addresses, note = addressesFor("jobs", e, at)
	for i := range addresses {
		addresses[i] += beat.Path([]byte(secret.Reveal()), c)
	}
	return addresses, note
}

// addressesFor returns at least one address of a node, without a path, and what people must know about it. who reports there.
func addressesFor(who string, e *proc.Env, at []beat.Entrance) (addresses []string, note string) {
	if len(at) == 0 || at[0].Local {
		e = new(withPageInFiles(*e))
	}
	switch base, local := e.BeatsURL(); {
	case len(at) > 0:
	case base == "" || e.BusURL != "" && e.HTTPURL == "":
		at, note = []beat.Entrance{{URL: "https://NODE"}}, "replace NODE by the address of a node; public_listen in cluster.yaml opens one for "+who
	default:
		at = []beat.Entrance{{URL: base, Local: local}}
	}
	switch {
	case at[0].Local && e.ForLAN():
		note = "for " + who + " on other hosts, put this machine's name and published port into that address, or write them into cluster.yaml as url"
	case at[0].Local && e.PublicListen != "":
		note = "only this machine reaches that address; if a proxy passes " + who + " on, write its address into cluster.yaml as public_url"
	case at[0].Local:
		note = "only this machine reaches that address; for " + who + ` on other hosts write public_listen: ":8081" into cluster.yaml`
	case len(at) > 1:
		note = "these addresses name single machines; public_url in cluster.yaml gives " + who + " one that outlives them"
	}
	for _, one := range at {
		addresses = append(addresses, one.URL)
	}
	return addresses, note
}

// crontabLine returns an example of a line that runs a job, and reports its exit code to the first address that takes it.
func crontabLine(s *beat.Schedule, addresses []string) string {
	times, ok := s.Crontab()
	if !ok {
		times = "MIN HOUR DAY MONTH WEEKDAY"
	}
	return times + " /path/to/job; " + beat.CrontabReport(addresses)
}

func printFallbacks(w io.Writer, addresses []string) {
	if len(addresses) > 0 {
		fmt.Fprintf(w, "With `dmonitor beat --urls FILE` the job can fall back to the other nodes:\n  %s\n", strings.Join(addresses, "\n  "))
	}
}
