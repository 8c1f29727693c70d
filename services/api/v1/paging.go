package v1

import (
	"encoding/base64"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"
)

// Items in one page of a list.
const (
	defaultLimit = 100
	mostLimit    = 1000
)

// paged returns the parameters of a list with these filters.
func paged(filters ...string) []string { return append(filters, "limit", "after") }

// page is one part of a list.
type page[T any] struct {
	Items []T    `json:"items"`
	Total int    `json:"total"`          // in all pages
	Next  string `json:"next,omitempty"` // the parameter "after" for the next page; empty: this is the last
}

// pageOf returns the page that the call asks for. Items are sorted by their keys, which must differ. A page continues after a key, not
// after a position, so a list that changes between two requests neither repeats nor skips the items that stay.
func pageOf[T any](c *call, items []T, key func(T) string) (page[T], error) {
	limit, err := c.number("limit", defaultLimit, mostLimit)
	if err != nil {
		return page[T]{}, err
	}
	after, err := base64.RawURLEncoding.DecodeString(c.query.Get("after"))
	if err != nil {
		return page[T]{}, fail(http.StatusBadRequest, `after: want the field "next" of the page before`)
	}
	type entry struct {
		key   string
		index int
	}
	var rest []entry
	for i, item := range items {
		if k := key(item); k > string(after) {
			rest = append(rest, entry{k, i})
		}
	}
	slices.SortFunc(rest, func(a, b entry) int { return strings.Compare(a.key, b.key) })
	p := page[T]{Items: []T{}, Total: len(items)}
	if len(rest) > limit {
		rest = rest[:limit]
		p.Next = base64.RawURLEncoding.EncodeToString([]byte(rest[limit-1].key))
	}
	for _, e := range rest {
		p.Items = append(p.Items, items[e.index])
	}
	return p, nil
}

// replyPage answers with the page that the call asks for; see pageOf.
func replyPage[T any](c *call, items []T, key func(T) string) (reply, error) {
	p, err := pageOf(c, items, key)
	if err != nil {
		return reply{}, err
	}
	return replyJSON(http.StatusOK, p)
}

// newestFirst returns a key that sorts later times first, and equal times by id.
func newestFirst(t time.Time, id string) string {
	return fmt.Sprintf("%019d %s", math.MaxInt64-max(0, t.UnixMicro()), id)
}
