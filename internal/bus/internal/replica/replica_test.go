package replica

import (
	"testing"
	"time"
)

func TestNextPage(t *testing.T) {
	const size, ms = 4 * SmallestPage, time.Millisecond
	for _, c := range []struct {
		rule            string
		size, got, want int
		took            time.Duration
	}{
		{"a full page in one round trip doubles", size, size, 2 * size, 250 * ms},
		{"a short answer says nothing about the line", size, 100, size, 250 * ms},
		{"a second round trip halves", size, size, size / 2, 500 * ms},
		{"a queue begins again", size, size, SmallestPage, time.Second},
		{"there is a largest page", largestPage, largestPage, largestPage, ms},
		{"there is a smallest page", SmallestPage, 0, SmallestPage, 500 * ms},
	} {
		if got := NextPage(c.size, c.got, c.took); got != c.want {
			t.Errorf("%s: %d bytes, want %d", c.rule, got, c.want)
		}
	}
}
