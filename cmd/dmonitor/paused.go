package main

import (
	"fmt"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// pausedError says that a check that matches a pattern is paused; nil if none is.
func pausedError(c events.Catalog, pattern string) error {
	paused := c.PausedMatching(pattern)
	if len(paused) == 0 {
		return nil
	}
	p := paused[0]
	return hintError{fmt.Errorf("%s is paused since %s, by %s", p.Check, moment(p.Since), p.By), "resume it on the page, at /edit/" + p.Check.String()}
}
