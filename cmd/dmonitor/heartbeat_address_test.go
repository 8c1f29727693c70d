package main

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
)

func TestWhichEntrancesAJobGets(t *testing.T) {
	t.Parallel()
	type at = beat.Entrance
	named, loopback := at{URL: "https://a.test"}, at{URL: "http://127.0.0.1:8080", Local: true}
	for _, c := range []struct {
		rule      string
		has, next at
		want      bool
	}{
		{"the common name is there once", named, named, false},
		{"another node", named, at{URL: "https://b.test"}, true},
		{"a node without an address", named, at{}, false},
		{"a loopback address beside a better one", named, loopback, false},
		{"the loopback address of another machine", loopback, at{URL: "http://127.0.0.1:9090", Local: true}, false},
		{"a node on the same machine", loopback, at{URL: "http://127.0.0.2:8080", Local: true}, true},
	} {
		if got := addsANode(c.next, []at{c.has}); got != c.want {
			t.Errorf("%s: %v", c.rule, got)
		}
	}
}
