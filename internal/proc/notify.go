package proc

import (
	"cmp"
	"context"
	"os"
	"strings"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
	"github.com/rs/zerolog"
)

// The status that systemd shows begins with one of these codes if the process is in no majority. setup reads them, so they never change.
const (
	StatusWaiting = "waiting"
	StatusStuck   = "stuck"
)

// statusInterval is how often the service manager gets a status, unless its watchdog needs one more often.
const statusInterval = 15 * time.Second

// supervisor is the service manager that started this process, if it wants notifications (sd_notify(3), that is systemd):
// that the process is up, what it waits for, that it works, that it stops. Without one, nothing is sent.
type supervisor struct {
	log      zerolog.Logger
	present  bool
	every    time.Duration
	answered map[string]bool // parts that have answered once
	warned   bool
}

func newSupervisor(log zerolog.Logger) *supervisor {
	s := &supervisor{log: log, present: os.Getenv("NOTIFY_SOCKET") != "", every: statusInterval}
	watchdog, err := daemon.SdWatchdogEnabled(false)
	if err != nil {
		log.Warn().Err(err).Msg("can't read WATCHDOG_USEC, so the service manager's watchdog gets no signal")
	}
	if watchdog > 0 {
		// A test may take as long as the pause before it: both together are half of the watchdog's time.
		s.every = min(s.every, watchdog/4)
	}
	return s
}

// notify sends lines of the form NAME=value.
func (s *supervisor) notify(lines ...string) {
	if _, err := daemon.SdNotify(false, strings.Join(lines, "\n")); err != nil {
		s.log.Debug().Err(err).Msg("can't notify the service manager")
	}
}

// watch reports that the process is up, and from then on its status, until ctx ends. Up doesn't mean that the log of outages
// can be written: otherwise a cluster's first node would wait for the others, and its service manager for it.
func (s *supervisor) watch(ctx context.Context, p *Process, parts []Part, ready <-chan struct{}) {
	if !s.present {
		return
	}
	s.answered = map[string]bool{}
	s.notify(daemon.SdNotifyReady, daemon.SdNotifyWatchdog)
	s.notify(s.status(ctx, p, parts, ready))
	tick := time.NewTicker(s.every)
	defer tick.Stop()
	for once := ready; ; {
		select {
		case <-ctx.Done():
			return
		case <-once:
			once = nil
		case <-tick.C:
		}
		s.feed(ctx, p, parts, ready)
	}
}

// feed feeds the watchdog if every part works.
func (s *supervisor) feed(ctx context.Context, p *Process, parts []Part, ready <-chan struct{}) {
	err := s.alive(ctx, p, parts)
	if ctx.Err() != nil {
		return // A part that stops doesn't have to respond.
	}
	if err == nil {
		s.warned = false
		s.notify(daemon.SdNotifyWatchdog, s.status(ctx, p, parts, ready))
		return
	}
	s.notify("STATUS=" + StatusStuck + ": " + err.Error())
	if !s.warned {
		s.warned = true
		s.log.Error().Err(err).Msg("a part of this process is stuck; if it stays so, the service manager's watchdog ends the process")
	}
}

// alive returns an error if a part is stuck. A part that has not responded yet is still starting.
func (s *supervisor) alive(ctx context.Context, p *Process, parts []Part) error {
	ctx, cancel := context.WithTimeout(ctx, s.every)
	defer cancel()
	return p.moves(ctx, parts, s.answered)
}

// status returns the line for "systemctl status".
func (s *supervisor) status(ctx context.Context, p *Process, parts []Part, ready <-chan struct{}) string {
	var names []string
	for _, part := range parts {
		names = append(names, part.Name)
	}
	what := cmp.Or(strings.Join(names, ", "), "a node that stores the history")
	select {
	case <-ready:
		return "STATUS=running: " + what
	default:
	}
	ctx, cancel := context.WithTimeout(ctx, s.every)
	defer cancel()
	return "STATUS=" + StatusWaiting + " for the log of outages: " + oneLine(p.Bus.WaitsFor(ctx))
}

// oneLine puts a text on one line, so that it isn't taken for several messages.
func oneLine(s string) string { return strings.Join(strings.Fields(s), " ") }

// stopping reports that the process stops on request.
func (s *supervisor) stopping() { s.notify(daemon.SdNotifyStopping, "STATUS=stopping") }
