package proc

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAddressesOfTheCluster(t *testing.T) {
	const page, jobs = "https://monitor.example.com", "https://jobs.example.com"
	for _, c := range []struct {
		rule, variable string
		file           events.Cluster
		listens, base  string
	}{
		{"without a name, the node's own counts", "", events.Cluster{PublicListen: ":8081"}, ":8081", "http://tokyo.example.com:8081"},
		{"public_url defaults to url", "PUBLIC_LISTEN=:8081", events.Cluster{URL: page}, ":8081", page},
		{"public_url wins over url", "", events.Cluster{URL: page, PublicURL: jobs}, "", jobs},
		{"and over a node's own page", "HTTP_URL=https://a.example.com", events.Cluster{PublicURL: jobs}, "", jobs},
		{"a node with its own page ignores url", "HTTP_URL=https://a.example.com", events.Cluster{URL: page}, "", "https://a.example.com"},
		{"unless that is the same", "HTTP_URL=" + page, events.Cluster{URL: page, PublicListen: ":8081"}, ":8081", page},
		{"a tunnel is no common name", "", events.Cluster{URL: "http://localhost:8080", PublicListen: ":1"}, ":1", "http://tokyo.example.com:1"},
		{"the variable wins", "PUBLIC_LISTEN=:2", events.Cluster{PublicListen: ":1"}, ":2", "http://tokyo.example.com:2"},
		{"also if it is off", "PUBLIC_LISTEN=off", events.Cluster{PublicListen: ":1"}, "", "http://127.0.0.1:8080"},
		{"but not if it is ignored", "PUBLIC_LISTEN=what", events.Cluster{PublicListen: ":1"}, ":1", "http://tokyo.example.com:1"},
		{"nodes can share a machine", "LISTEN=127.0.0.2:2929", events.Cluster{PublicListen: ":1"}, "127.0.0.2:1", "http://127.0.0.2:1"},
		{"a node without HTTP has no address", "HTTP_LISTEN=off", events.Cluster{PublicURL: jobs}, "", ""},
		{"until it gets the public one", "HTTP_LISTEN=off", events.Cluster{PublicURL: jobs, PublicListen: ":1"}, ":1", jobs},
	} {
		var environ []string
		if c.variable != "" {
			environ = []string{Prefix + c.variable}
		}
		own, err := Load(environ, "tokyo")
		if err != nil {
			t.Fatal(err)
		}
		own.listed = "tokyo.example.com"
		e := own.WithCluster(&c.file)
		if base, _ := e.BeatsURL(); base != c.base || e.PublicListen != c.listens {
			t.Errorf("%s: listens on %q, and jobs report to %q", c.rule, e.PublicListen, base)
		}
	}
}
