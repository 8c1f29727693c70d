package change

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestLostAddresses(t *testing.T) {
	t.Parallel()
	type file = events.Cluster
	const a, b = "https://a.test", "https://b.test"
	auto := &events.HTTPS{}
	for _, c := range []struct {
		old, next file
		want      string
	}{
		{file{PublicListen: ":8081"}, file{PublicListen: "0.0.0.0:8081"}, ""},
		{file{PublicListen: ":8081"}, file{PublicListen: ":8082"}, "close port 8081"},
		{file{PublicListen: "[::]:8081"}, file{}, "close port 8081"},
		{file{URL: a, HTTPS: auto}, file{URL: a, PublicURL: b, HTTPS: auto}, ""},
		{file{URL: a, HTTPS: auto}, file{URL: b, PublicURL: a, HTTPS: auto}, ""},
		{file{URL: a, PublicURL: b, HTTPS: auto}, file{URL: a, HTTPS: auto}, b + " loses its certificate"},
		{file{PublicURL: a}, file{PublicURL: b}, ""},
		{file{URL: a, HTTPS: auto}, file{URL: a}, a + " loses its certificate"},
		{file{URL: "http://a.test", HTTPS: auto}, file{}, ""},
	} {
		got := strings.Join(lostAddresses(&c.old, &c.next), "; ")
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%+v to %+v: %q, want %q", c.old, c.next, got, c.want)
		}
	}
}
