package v1

import (
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// pattern returns the parameter that selects checks; "" if there is none.
func (c *call) pattern() (string, error) {
	pattern := c.query.Get("pattern")
	if err := events.ValidatePattern(pattern); err != nil && c.query.Has("pattern") {
		return "", fail(http.StatusBadRequest, "%v", err)
	}
	return pattern, nil
}

// choice returns a parameter that has one of some values; "" if there is none.
func choice[T ~string](c *call, name string, values ...T) (T, error) {
	value := T(c.query.Get(name))
	if c.query.Has(name) && !slices.Contains(values, value) {
		return "", fail(http.StatusBadRequest, "%s=%s: want one of %s", name, events.Excerpt(string(value)), values)
	}
	return value, nil
}

// number returns a parameter from 1 to most.
func (c *call) number(name string, usual, most int) (int, error) {
	if !c.query.Has(name) {
		return usual, nil
	}
	n, err := strconv.Atoi(c.query.Get(name))
	if err != nil || n < 1 || n > most {
		return 0, fail(http.StatusBadRequest, "%s=%s: want 1 to %d", name, events.Excerpt(c.query.Get(name)), most)
	}
	return n, nil
}

// moment returns a parameter that is a time. Without a zone it is UTC, so that all nodes read it alike.
func (c *call) moment(name string, parse func(string, time.Time) (time.Time, error), now time.Time) (time.Time, error) {
	t, err := parse(events.Excerpt(c.query.Get(name)), now.UTC())
	if err != nil {
		return t, fail(http.StatusBadRequest, "%s: %v", name, err)
	}
	return t, nil
}
