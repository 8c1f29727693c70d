package proc

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/rs/zerolog"
)

const (
	// beatInterval is the time between two heartbeats. Services that wait for them expect one in so many minutes.
	beatInterval = time.Minute
	// beatRetry is the time until the first retry after a failure. It doubles up to beatInterval.
	beatRetry = 5 * time.Second
	// beatTimeout bounds one request, including its response.
	beatTimeout = 10 * time.Second
)

// heartbeat sends a request to an outside service while this node is ready. The service notifies people when the requests
// stop. That is how they learn that all nodes are down, which no node can report.
type heartbeat struct {
	url    string
	to     string // the address without its secret part, with which anyone could send heartbeats
	client http.Client
	log    zerolog.Logger
	well   func(context.Context) error
	logged string // the latest message
	failed int    // in a row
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

func (p *Process) newHeartbeat() *heartbeat {
	u, _ := url.Parse(p.Env.HeartbeatURL) // checked by Load
	return &heartbeat{
		url: p.Env.HeartbeatURL, to: u.Scheme + "://" + u.Host, log: p.Log, well: p.trustworthy,
		client: http.Client{
			Timeout:   beatTimeout,
			Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true},
			// A redirect would pass the secret on to its target, in the request or as its Referer.
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
	}
}

// beat sends heartbeats until ctx ends, while this process is ready.
func (p *Process) beat(ctx context.Context) error {
	if p.Env.HeartbeatURL == "" {
		return nil
	}
	h := p.newHeartbeat()
	for {
		select {
		case <-time.After(h.once(ctx)):
		case <-ctx.Done():
			return nil
		}
	}
}

// once sends a heartbeat if this node is ready, logs a change, and returns the time until the next attempt.
func (h *heartbeat) once(ctx context.Context) time.Duration {
	began := time.Now()
	if err := h.well(ctx); err != nil {
		h.logChange(zerolog.InfoLevel, "not sending heartbeats to "+h.to+": this node is not ready", err)
		return beatRetry
	}
	if err := h.send(ctx); err != nil {
		h.failed++
		h.logChange(zerolog.WarnLevel, "can't send a heartbeat to "+h.to+" ("+Prefix+"HEARTBEAT_URL), which may raise an alarm; retrying", err)
		return min(beatRetry<<min(h.failed-1, 8), beatInterval)
	}
	h.failed = 0
	h.logChange(zerolog.InfoLevel, "sending a heartbeat to "+h.to+" each minute", nil)
	return beatInterval - time.Since(began)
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
