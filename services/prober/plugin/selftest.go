package plugin

import (
	"context"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// SelfTestSuffix ends the name of the file beside a plugin that tests it: check_queue.selftest beside check_queue.
	SelfTestSuffix = ".selftest"
	// selfTestTimeout bounds one run of a self-test. Its target is this machine itself.
	selfTestTimeout = 5 * time.Second
)

// loopback is every machine's own address. There is no test with ::1: a machine with broken IPv6 can still ping by IPv4, and
// our own plugin reports it if IPv6 doesn't work.
const loopback = "127.0.0.1"

// arguments returns a plugin's arguments for checking an address of this machine.
type arguments func(address string) []string

// loopbackTests lists the plugins that need a right which a process may lack, and whose FAIL would count as a vote if every
// node lacked that right. Plugins of one name aren't one program, and that of the Monitoring Plugins takes other arguments
// than most, so each has several variants. A program that doesn't understand its arguments returns unknown, and then the
// next variant is tried.
var loopbackTests = map[string][]arguments{
	"ping":  {short, full},
	"icmp":  {func(a string) []string { return []string{"-H", a, "-n", "1", "-w", "4000,100%", "-c", "4000,100%"} }},
	"fping": {func(a string) []string { return []string{"-H", a, "-n", "1"} }},
}

func short(a string) []string { return []string{a, "-p", "1"} }

func full(a string) []string {
	return []string{"-H", a, "-p", "1", "-w", "4000,100%", "-c", "4000,100%"}
}

// remedy is what to do if a plugin can't ping.
const remedy = "it needs CAP_NET_RAW (AmbientCapabilities= in the unit, or setcap cap_net_raw+ep on the program) or " +
	"net.ipv4.ping_group_range, and must not lose it by NoNewPrivileges or a file system mounted nosuid"

// SelfTest returns the plugins that exist but can't work on this node, whatever the host. It tests
//
//   - check_ping, check_icmp and check_fping on 127.0.0.1, unless they are in the first folder, that of the configuration: those
//     may be anything. Our own plugin counts as broken only if it reports a missing right: if it has the
//     right, a loopback that doesn't answer is no problem. Others may hide the reason, so a FAIL is enough, unless this machine
//     is configured never to answer;
//   - every plugin that has an executable file with the same name and ".selftest" beside it: that file runs as a plugin for
//     127.0.0.1, and must count as up;
//   - all others for setuid bits and file capabilities, if this process can't pass on such rights.
//
// It repeats a failed test once. The result is sorted, and contains no plugin whose test is inconclusive.
func (r *Runner) SelfTest(ctx context.Context) []events.Withheld {
	var out []events.Withheld
	stripped := rightsBlocker()
	for _, name := range r.Plugins() {
		path, err := r.Find(name)
		if err != nil || ctx.Err() != nil {
			continue
		}
		why := r.brokenReason(ctx, name, path, stripped)
		if why != "" && r.brokenReason(ctx, name, path, stripped) != "" && ctx.Err() == nil {
			out = append(out, events.Withheld{Plugin: name, Why: events.CleanText(why, events.MaxReason)})
		}
	}
	return out[:min(len(out), events.MaxWithheld)]
}

// brokenReason returns why a plugin can't work; empty if it can, or if the test is inconclusive.
func (r *Runner) brokenReason(ctx context.Context, name, path, stripped string) string {
	if test := path + SelfTestSuffix; child.Executable(test) == nil {
		if a := r.try(ctx, name, test, []string{loopback}); a.Status.Vote() != events.Up {
			return fmt.Sprintf("its own test %s%s%s says: %s", Prefix, name, SelfTestSuffix, a.Output)
		}
		return ""
	}
	if variants := loopbackTests[name]; variants != nil && !r.isOwn(path) {
		return r.loopbackReason(ctx, name, path, variants)
	}
	if right := extraRight(path); right != "" && stripped != "" {
		return fmt.Sprintf("%s has %s, which %s takes away from it", path, right, stripped)
	}
	return ""
}

// loopbackReason does the same by running a plugin for this machine's own address.
func (r *Runner) loopbackReason(ctx context.Context, name, path string, variants []arguments) string {
	if !hasLoopback() {
		return ""
	}
	ours, answers := isOurs(path), !ignoresEcho(icmpEchoIgnoreAll)
	for _, call := range variants {
		a := r.try(ctx, name, path, call(loopback))
		why := pingReason(a.Verdict, ours, answers)
		switch {
		case why != "" && ours: // Its output says what is missing, and what to do.
			return strings.TrimPrefix(strings.TrimPrefix(a.Output, "UNKNOWN "), "this node can't tell: ")
		case why != "":
			return fmt.Sprintf("%s%s %s (%s); %s", Prefix, name, why, a.Output, remedy)
		case a.Status != events.Unknown || ours:
			return "" // the plugin has understood its arguments
		}
	}
	return ""
}

// pingReason returns what is wrong with a plugin that returned this verdict for the loopback; empty if nothing is, or if
// that is unknown. A plugin that is too slow shows that the machine is busy, not that a right is missing.
func pingReason(v Verdict, ours, answers bool) string {
	text := v.Output + v.Detail
	switch {
	case ours && (v.Status != events.Unknown || !strings.Contains(text, ourLack)), v.Status == events.Timeout, v.Status.Vote() == events.Up:
		return ""
	case lacksRight(text):
		return "lacks a right"
	case v.Status.Vote() == events.Down && answers:
		return "can't reach " + loopback + ", which should answer, unless a firewall forbids it"
	}
	return ""
}

// ourLack is in the output of our check_ping if it may not ping, and in no other output.
const ourLack = "ping_group_range"

// isOurs reports whether a plugin is a link to one of dmonitor's own programs, which contain all shipped plugins.
func isOurs(path string) bool {
	file, err := filepath.EvalSymlinks(path)
	return err == nil && slices.Contains([]string{"dmonitor", "dmonitor-plugins"}, filepath.Base(file))
}

// icmpEchoIgnoreAll is the file with Linux's setting for answering echo requests, see icmp(7).
const icmpEchoIgnoreAll = "/proc/sys/net/ipv4/icmp_echo_ignore_all"

// ignoresEcho reports whether the setting in a file forbids answers to echo requests. Without the file they are answered.
func ignoresEcho(file string) bool {
	setting, err := os.ReadFile(file)
	return err == nil && strings.TrimSpace(string(setting)) != "0"
}

func (r *Runner) try(ctx context.Context, name, path string, args []string) Answer {
	return r.runFile(ctx, time.Now(), path, events.Run{
		Host: loopback, Test: name, Plugin: name, Args: args, Timeout: events.Millis(selfTestTimeout),
	})
}

// isOwn reports whether a plugin is a file in the first folder, and not a link to a file elsewhere.
func (r *Runner) isOwn(path string) bool {
	file, err := filepath.EvalSymlinks(path)
	own, err2 := filepath.EvalSymlinks(r.Dirs[0])
	return err == nil && err2 == nil && filepath.Dir(file) == own
}

// lacksRight reports whether a plugin's output says that it was not allowed to do something. LANG is set, so the words are
// English.
func lacksRight(output string) bool {
	output = strings.ToLower(output)
	return slices.ContainsFunc([]string{"not permitted", "permission denied", "ping_group_range", "cap_net_raw", "setuid", "suid", "root privileges"},
		func(sign string) bool { return strings.Contains(output, sign) })
}

// hasLoopback reports whether this machine has 127.0.0.1: a network namespace may have no interface that is up.
func hasLoopback() bool {
	addrs, err := net.InterfaceAddrs()
	return err == nil && slices.ContainsFunc(addrs, func(a net.Addr) bool {
		ip, _, err := net.ParseCIDR(a.String())
		return err == nil && ip.Equal(net.ParseIP(loopback))
	})
}

// extraRight returns what gives a program more rights than the process that starts it; empty if nothing does, or if this
// process doesn't need it.
func extraRight(path string) string {
	st, err := os.Stat(path)
	switch {
	case err != nil || os.Geteuid() == 0:
		return ""
	case st.Mode()&fs.ModeSetuid != 0:
		return "a setuid bit"
	case hasFileCapabilities(path):
		return "file capabilities"
	}
	return ""
}
