package proc

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// beatInterval is the time between two heartbeats. Services that wait for them expect one in so many minutes.
	beatInterval = time.Minute
	// beatRetry is the time until the first retry after a failure. It doubles up to beatInterval.
	beatRetry = 5 * time.Second
	// beatTimeout bounds one request, including its response.
	beatTimeout = 10 * time.Second
	// beatLook is how often the address is read again.
	beatLook = 2 * time.Second
	// beatPatience is how many heartbeats in a row have to fail until that is a problem.
	beatPatience = 3
	// beatProblem is the key of that problem.
	beatProblem = "outgoing heartbeat"
)

// heartbeat sends a request to an outside service while this node is ready. The service notifies people when the requests
// stop. That is how they learn that all nodes are down, which no node can report.
type heartbeat struct {
	address  func() events.SecretValue // as it is now; empty: there is none
	setting  string                    // where the address is from
	client   http.Client
	log      zerolog.Logger
	problems *Problems
	well     func(context.Context) error

	url    string
	to     string    // the address without its secret part, with which anyone could send heartbeats
	due    time.Time // of the next attempt
	logged string    // the latest message
	failed int       // in a row
}

// checkHeartbeat returns an error for an invalid address. The error doesn't repeat the address, because that contains a
// secret.
func (e *Env) checkHeartbeat() error {
	if e.HeartbeatURL == "" {
		return nil
	}
	u, err := url.Parse(e.HeartbeatURL)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" {
		return errors.New("this is no address to send a heartbeat to: want https://host/path, or http://")
	}
	return nil
}

// newHeartbeat returns nil for a process that can never have an address.
func (p *Process) newHeartbeat() *heartbeat {
	h := &heartbeat{
		log:      p.Log,
		problems: p.Problems,
		well:     p.trustworthy,
		client: http.Client{
			Timeout:   beatTimeout,
			Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true},
			// A redirect would pass the secret on to its target, in the request or as its Referer.
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
	}
	switch {
	case p.Env.HeartbeatURL != "":
		h.setting = Prefix + "HEARTBEAT_URL"
		h.address = func() events.SecretValue { return events.NewSecretValue(p.Env.HeartbeatURL) }
	case p.ClusterHeartbeat != nil:
		h.setting = "heartbeat_url in " + confdir.ClusterFile
		h.address = p.ClusterHeartbeat
	default:
		return nil
	}
	return h
}

// beat sends heartbeats until ctx ends, while this process is ready.
func (p *Process) beat(ctx context.Context) error {
	h := p.newHeartbeat()
	if h == nil {
		return nil
	}
	for {
		if !sleep.For(ctx, h.step(ctx)) {
			return nil
		}
	}
}

// step makes an attempt if one is due, and returns the time until the next step. A new address is due at once.
func (h *heartbeat) step(ctx context.Context) time.Duration {
	h.follow()
	if h.url == "" {
		return beatLook
	}
	if !time.Now().Before(h.due) {
		pause := h.once(ctx)
		h.due = time.Now().Add(pause)
	}
	return min(time.Until(h.due), beatLook)
}

// follow takes the present address. If that is another one, what happened with the previous one no longer counts.
func (h *heartbeat) follow() {
	address := h.address().Reveal()
	if address == h.url {
		return
	}
	h.url = address
	h.due = time.Time{}
	h.clearFailures()
	if address == "" {
		h.logChange(zerolog.WarnLevel, "no longer sending heartbeats to "+h.to+": "+h.setting+" is gone, or can't be used", nil)
		return
	}
	u, _ := url.Parse(address) // Whoever has read the address has checked it.
	h.to = u.Scheme + "://" + u.Host
}

// once sends a heartbeat if this node is ready, logs a change, and returns the time until the next attempt.
func (h *heartbeat) once(ctx context.Context) time.Duration {
	began := time.Now()
	if err := h.well(ctx); err != nil {
		why := "this node is not ready"
		if _, ok := errors.AsType[unheardError](err); ok {
			why = "an outage has reached nobody"
		}
		if _, ok := errors.AsType[stoppingError](err); ok {
			why = "this node has an urgent problem"
		}
		h.logChange(zerolog.InfoLevel, "not sending heartbeats to "+h.to+": "+why, err)
		return beatRetry
	}
	if err := h.send(ctx); err != nil {
		h.fail(err)
		return moment.Doubled(beatRetry, h.failed-1, beatInterval)
	}
	h.clearFailures()
	h.logChange(zerolog.InfoLevel, "sending a heartbeat to "+h.to+" each minute", nil)
	return beatInterval - time.Since(began)
}

// fail counts a heartbeat that wasn't accepted. A service that has never got one raises no alarm, so a mistyped address must become a
// problem here.
func (h *heartbeat) fail(why error) {
	h.failed++
	what := "can't send a heartbeat to " + h.to + " (" + h.setting + ")"
	h.logChange(zerolog.WarnLevel, what+", which may raise an alarm; retrying", why)
	if h.failed >= beatPatience {
		h.problems.Report(beatProblem, problem.New(problem.HeartbeatFails, events.Problem{
			Subject: h.to, Cause: problem.Facts(h.setting, why),
			Text: what + ": " + why.Error(), Remedy: "Check the address, and that this node reaches the service",
		}))
	}
}

func (h *heartbeat) clearFailures() {
	h.failed = 0
	h.problems.Resolve(beatProblem)
}

// logChange logs a message unless it was the latest one.
func (h *heartbeat) logChange(level zerolog.Level, what string, why error) {
	if h.logged != what {
		h.logged = what
		h.log.WithLevel(level).Err(why).Msg(what)
	}
}

func (h *heartbeat) send(ctx context.Context) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, h.url, http.NoBody)
	if err != nil {
		return errors.New("the address can't be used") // the error contains it
	}
	req.Header.Set("User-Agent", "dmonitor/"+Version())
	resp, err := h.client.Do(req)
	if err != nil {
		if u, ok := errors.AsType[*url.Error](err); ok {
			err = u.Err // without the address
		}
		return err
	}
	if err := resp.Body.Close(); err != nil {
		return err
	}
	if resp.StatusCode/100 != 2 {
		return fmt.Errorf("the answer is %d %s", resp.StatusCode, http.StatusText(resp.StatusCode))
	}
	return nil
}
