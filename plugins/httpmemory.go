package plugins

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"

	"github.com/dmonitor/dmonitor/plugins/internal/web"
)

// pageMemory bounds what the pages in a worker hold together. Thousands may stall at once, each after a megabyte. The zero value has no limit.
type pageMemory struct {
	usual *web.Budget
	// spare is for the second go of a run whose page was evicted, and then arrived after all. So no stalled page competes with it.
	spare *web.Budget
}

func newPageMemory() pageMemory {
	return pageMemory{usual: &web.Budget{Limit: 32 << 20}, spare: &web.Budget{Limit: 16 << 20}}
}

// evictedReply is how much of an error page is left for its explanation after an eviction.
const evictedReply = 4 << 10

// readPage calls use with the decompressed page. If the page is evicted, it discards the rest. A page that stalls or breaks off there has
// failed all the same. If it arrives, the error is this node's own.
func (x *exchange) readPage(ctx context.Context, resp *http.Response, use func(page io.Reader) error) error {
	c := x.web.call
	err := c.pages.usual.Read(ctx, resp, x.page, use)
	if !errors.Is(err, web.ErrEvicted) {
		return err
	}
	if reply, ok := resp.Body.(*failedReply); ok {
		reply.recorded = bytes.Clone(reply.recorded[:min(len(reply.recorded), evictedReply)])
	}
	if err := x.page.Discard(maxBody); err != nil {
		return err
	}
	c.lostPage.Store(true)
	return ownError{web.ErrEvicted}
}

// needsSecondGo reports whether a run has no result only because its page was evicted, and may ask for the page again.
func (c *call) needsSecondGo(o outcome) bool {
	harmless := !c.writes && !c.noRetry.Load()
	return c.lostPage.Load() && o.exit != exitFail && harmless && c.pages.spare != nil
}
