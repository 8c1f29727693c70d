package customer

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAddressOfAPage(t *testing.T) {
	t.Parallel()
	both := &events.Cluster{URL: "https://monitor.test", PublicURL: "https://jobs.test"}
	for _, c := range []struct {
		page    events.StatusPage
		cluster *events.Cluster
		want    string
	}{
		{events.StatusPage{Name: "shop"}, nil, ""},
		{events.StatusPage{Name: "shop"}, &events.Cluster{URL: "http://localhost:8080"}, ""},
		{events.StatusPage{Name: "shop"}, &events.Cluster{URL: both.URL}, "https://monitor.test/status/shop"},
		{events.StatusPage{Name: "shop"}, both, "https://jobs.test/status/shop"},
		{events.StatusPage{Name: "shop", Login: true}, both, "https://monitor.test/status/shop"},
		{events.StatusPage{Name: "shop", URL: "https://status.test"}, both, "https://status.test"},
	} {
		f := Facts{Catalog: events.Catalog{Pages: []events.StatusPage{c.page}, Cluster: c.cluster}}
		if got := f.Pages()[0].URL; got != c.want {
			t.Errorf("%+v with %+v: %q, want %q", c.page, c.cluster, got, c.want)
		}
	}
}
