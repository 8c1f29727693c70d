package plugins

import (
	"context"
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/dmonitor/dmonitor/plugins/internal/web"
)

// After one FAIL all nodes ask in the same second, and that alone may trip a rate limit. So a request that gets a 429 is repeated.
const (
	maxRetries    = 2
	shortestRetry = time.Second
	longestRetry  = 3 * time.Second
	retryReserve  = 500 * time.Millisecond // of the timeout, for a server that is slower the next time
)

// RoundTrip implements http.RoundTripper. Only the last attempt counts, also for the response time.
func (x *exchange) RoundTrip(req *http.Request) (*http.Response, error) {
	c := x.web.call
	for retries := 0; ; retries++ {
		began := time.Now()
		before := c.responseTime()
		phases, _ := c.course.now()
		resp, err := x.attempt(req)
		if err != nil || retries == maxRetries || !x.isRateLimited(resp) {
			return resp, err
		}
		wait, fits := retryWait(timeLeft(req.Context()), time.Since(began))
		if !fits || !pauseFor(req.Context(), wait) {
			return resp, nil
		}
		_ = resp.Body.Close() // Nobody needs it.
		c.start = c.start.Add(c.responseTime() - before)
		c.course.rewind(phases)
		if req.GetBody != nil {
			req = req.Clone(req.Context())
			req.Body, _ = req.GetBody() // it is text that we have
		}
	}
}

// isRateLimited reports whether a response is a 429 that the check doesn't accept. A bot challenge wouldn't pass by waiting.
func (x *exchange) isRateLimited(resp *http.Response) bool {
	return x.retries429 && resp.StatusCode == http.StatusTooManyRequests && web.Challenger(resp.Header) == ""
}

// retryWait returns a random wait that leaves enough time for another attempt; false if there is none.
func retryWait(left, lastAttempt time.Duration) (time.Duration, bool) {
	longest := min(longestRetry, left-2*lastAttempt-retryReserve)
	if longest < shortestRetry {
		return 0, false
	}
	return shortestRetry + rand.N(longest-shortestRetry+1), true //nolint:gosec // It only spreads the nodes' requests.
}

// pauseFor waits, and reports whether ctx has lasted that long.
func pauseFor(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
