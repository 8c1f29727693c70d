package runner

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/base/proxy"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
	"github.com/dmonitor/dmonitor/services/prober/plugin/worker"
)

// timing is how long a Client waits for the other process.
type timing struct{ reconnect, slack, gone, silence time.Duration }

var usual = timing{reconnect: reconnectTimeout, slack: answerSlack, gone: goneAfter, silence: maxSilence}

const (
	// reconnectTimeout is how long a run waits for a connection. systemd starts the other process within some hundredths of a
	// second, so a restart usually costs no result.
	reconnectTimeout = time.Second
	// answerSlack is how long after its timeout a run may be answered: plugin.Runner needs three seconds at most.
	answerSlack = 5 * time.Second
	// goneAfter is how long there may be no connection before that is a problem, and this node offers no plugins.
	goneAfter = 5 * time.Second
	// maxSilence is how long the other process may send nothing before the connection is given up: it stands still.
	maxSilence = 10 * time.Second
)

// problemKey names the one problem that a Client reports.
const problemKey = problem.KindPlugins

// Options of a Client. Dial is needed.
type Options struct {
	Dial     func(context.Context) (net.Conn, error) // connects to a process that calls Serve; see Socket
	Plugin   plugin.Options
	Log      zerolog.Logger
	Problems problem.Reporter // nil: nowhere
	// Connected is called after each connection but the first. What the other process can do may have changed.
	Connected func()
}

// Socket returns an Options.Dial for the path of a Unix socket.
func Socket(path string) func(context.Context) (net.Conn, error) {
	return func(ctx context.Context) (net.Conn, error) {
		return (&net.Dialer{Timeout: maxSilence}).DialContext(ctx, "unix", path)
	}
}

// Client runs plugins in another process. It is safe for concurrent use.
type Client struct {
	o      Options
	timing timing
	cancel context.CancelFunc
	ended  chan struct{}

	mu      sync.Mutex // guards what follows
	session *session   // nil without a connection
	changed chan struct{}
	plugins []string // of the latest state
	worker  worker.State
	why     error // why there is no connection
}

// NewClient returns a Client, which connects in the background. The caller closes it when no Run is in progress.
func NewClient(o Options) *Client { return newClient(o, usual) }

func newClient(o Options, t timing) *Client {
	ctx, cancel := context.WithCancel(context.Background())
	c := &Client{o: o, timing: t, cancel: cancel, ended: make(chan struct{}), changed: make(chan struct{})}
	go c.keepConnected(ctx)
	return c
}

// Close ends the connection, and with it the other process's runs.
func (c *Client) Close() error {
	c.cancel()
	<-c.ended
	return nil
}

// Plugins lists the plugins that the other process can run; none if it has been away for too long.
func (c *Client) Plugins() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.plugins)
}

// Run runs a plugin once, as plugin.Runner does. If the other process fails to do that, the result is unknown.
func (c *Client) Run(ctx context.Context, run events.Run, secrets ...plugin.Secret) plugin.Answer {
	started := time.Now()
	if len(run.Args) > events.MaxArgs { // The prober adds some to those of a job. The other process would hang up, which ends all runs.
		why := fmt.Errorf("not run: %d arguments, at most %d are allowed", len(run.Args), events.MaxArgs)
		return plugin.Answer{Started: started, Verdict: plugin.Judge(plugin.Seen{NotRun: why})}
	}
	s, _, err := c.current()
	if s == nil {
		wait, stop := context.WithTimeout(ctx, min(run.Timeout.Duration(), c.timing.reconnect))
		s, err = c.connected(wait)
		stop()
	}
	var a plugin.Answer
	if err == nil {
		started = time.Now()
		a, err = s.run(ctx, &run, secrets, c.timing.slack)
	}
	a.Started = started
	switch {
	case ctx.Err() != nil && (err != nil || a.Stopped):
		a.Stopped, a.Elapsed = true, time.Since(started)
	case err == nil && a.Stopped:
		err = errors.New("it is stopping")
		fallthrough
	case err != nil:
		a = plugin.Answer{
			Started: started, Elapsed: time.Since(started),
			Status: events.Unknown, Output: "the process that runs plugins failed: " + events.CleanText(err.Error(), events.MaxReason),
		}
	default:
		a.Elapsed = elapsed(a.Elapsed, time.Since(started), run.Timeout.Duration()+c.timing.slack)
	}
	return a
}

// elapsed returns how long a run took, given what the other process says and how long this one has waited. Nobody waits for
// longer than longest. If an answer comes later all the same, this process stood still, and the answer may be old. Then the
// whole time counts, so that the prober ignores the result.
func elapsed(reported, waited, longest time.Duration) time.Duration {
	if waited > longest {
		return waited
	}
	return min(max(reported, 0), waited)
}

// SelfTest returns the plugins that exist but don't work there. It waits for a connection.
func (c *Client) SelfTest(ctx context.Context) []events.Withheld {
	for ctx.Err() == nil {
		if s, err := c.connected(ctx); err == nil {
			if found, err := s.test(ctx); err == nil {
				return found
			}
		}
	}
	return nil
}

// Wait waits until the other process is ready, or returns why it isn't when ctx ends.
func (c *Client) Wait(ctx context.Context) error {
	_, err := c.connected(ctx)
	return err
}

// connected returns the connection as soon as there is one.
func (c *Client) connected(ctx context.Context) (*session, error) {
	for {
		s, changed, why := c.current()
		if s != nil {
			return s, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			if why == nil {
				why = ctx.Err()
			}
			return nil, why
		}
	}
}

// current returns the connection or, without one, what is closed when there is one again, and why there is none.
func (c *Client) current() (*session, <-chan struct{}, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.session, c.changed, c.why
}

// keepConnected connects again whenever the connection ends, until ctx does.
func (c *Client) keepConnected(ctx context.Context) {
	defer close(c.ended)
	gone := time.AfterFunc(c.timing.gone, c.reportGone)
	defer gone.Stop()
	for first, pause := true, minPause; ctx.Err() == nil; {
		began := time.Now()
		err := c.connect(ctx, func(s *session) {
			gone.Stop()
			c.setSession(s, nil)
			c.resolve()
			if !first {
				c.o.Log.Info().Msg("the process that runs plugins is back")
				if c.o.Connected != nil {
					c.o.Connected()
				}
			}
			first = false
		})
		if ctx.Err() != nil {
			break
		}
		if c.setSession(nil, err) {
			c.o.Log.Warn().Err(err).Msg("lost the process that runs plugins; this node abstains from its checks until it is back")
			gone.Reset(c.timing.gone)
		}
		pause = min(2*pause, maxPause)
		if time.Since(began) > maxPause {
			pause = minPause
		}
		sleep.For(ctx, pause)
	}
	c.resolve()
}

// Between two attempts to connect.
const minPause, maxPause = 20 * time.Millisecond, time.Second

// setSession stores the connection, or why there is none. It reports whether there was one.
func (c *Client) setSession(s *session, why error) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	was := c.session != nil
	c.session, c.why = s, why
	if s != nil {
		close(c.changed)
		c.changed = make(chan struct{})
	}
	return was
}

func (c *Client) setState(names []string, w worker.State) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.plugins, c.worker = names, w
}

// WorkerState is that of the plugin.Runner in the other process.
func (c *Client) WorkerState() worker.State {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.worker
}

// reportGone reports that there has been no connection for too long.
func (c *Client) reportGone() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.session != nil {
		return
	}
	c.plugins = nil
	text := "the process that runs plugins can't be reached, so this node runs no checks"
	if c.why != nil {
		text += fmt.Sprintf(" (%v)", c.why)
	}
	c.o.Log.Error().Msg(text)
	if c.o.Problems != nil {
		c.o.Problems.Report(problemKey, problem.New(problem.RunnerGone, events.Problem{
			Cause: problem.Facts(c.why),
			Text:  text, Urgent: true, Since: time.Now().Add(-c.timing.gone),
			Remedy: "systemctl restart dmonitor-runner.socket; the log of that process: journalctl -u 'dmonitor-runner*'",
		}))
	}
}

func (c *Client) resolve() {
	if c.o.Problems != nil {
		c.o.Problems.Resolve(problemKey)
	}
}

// setup returns what the other process needs to know.
func (c *Client) setup() setup {
	return setup{Options: c.o.Plugin, Path: os.Getenv("PATH"), Authorities: child.Authorities(), Proxies: proxy.Variables(), Probes: true}
}
