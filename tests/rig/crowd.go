package rig

import (
	"context"
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

// Crowd is visitors who request a page again and again.
type Crowd struct {
	Served, Failed atomic.Int64

	stop context.CancelFunc
	all  sync.WaitGroup
}

// StartCrowd starts so many visitors, each with a connection that it tries to keep, and a pause after each request.
func StartCrowd(url string, visitors int, pause time.Duration) *Crowd {
	ctx, stop := context.WithCancel(context.Background())
	c := &Crowd{stop: stop}
	for range visitors {
		c.all.Go(func() {
			own := &http.Transport{}
			defer own.CloseIdleConnections()
			for ctx.Err() == nil {
				if visit(ctx, own, url) {
					c.Served.Add(1)
				} else if ctx.Err() == nil {
					c.Failed.Add(1)
				}
				select {
				case <-ctx.Done():
				case <-time.After(pause):
				}
			}
		})
	}
	return c
}

func visit(ctx context.Context, t *http.Transport, url string) bool {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return false
	}
	r.Header.Set("Accept-Encoding", "gzip") // as browsers do; this way it isn't unpacked
	resp, err := t.RoundTrip(r)
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	n, err := io.Copy(io.Discard, resp.Body)
	return err == nil && n > 0 && resp.StatusCode == http.StatusOK
}

// Stop sends the visitors away.
func (c *Crowd) Stop() { c.stop(); c.all.Wait() }
