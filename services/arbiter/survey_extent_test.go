package arbiter

import (
	"reflect"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/findings"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// A command learns how many of a group's hosts answer, without getting their checks.
func TestSurveyMeasuresTheExtent(t *testing.T) {
	t.Parallel()
	now := time.Now()
	state, catalog := surveyed(25, now)
	catalog.Hosts = map[string]events.HostFile{}
	catalog.Groups = events.Groups{"api": {}}
	for c := range catalog.Checks {
		catalog.Hosts[c.Host] = events.HostFile{Host: c.Host, Groups: []string{"api"}}
		catalog.Groups["api"][c.Host] = true
	}
	for i, host := range []string{"host-000000.example.com", "host-000001.example.com"} {
		o := events.Outage{ID: host, Outage: host, Event: events.Opened, Host: host, Test: "http0", Opened: now.Add(-time.Second)}
		round.Apply(state, round.Committed{Outage: &o, Seq: uint64(i + 1)}, now)
	}
	s := newSurvey("fra", catalog, events.StatesRequest{Unusual: true})
	s.run(state, findings.New("fra"), now)
	want := []events.Extent{{Group: "api", Test: "http0", Hosts: 5, Down: 2, Answered: 3, Fine: []string{"http1", "http2", "http3", "http4"}}}
	if got := s.finish().Extents; !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v", got)
	}
}

// A command learns of a node that abstains, without getting its checks, which are OK.
func TestSurveyFindsOutliers(t *testing.T) {
	t.Parallel()
	now := time.Now()
	state, catalog := surveyed(25, now.Add(-time.Second))
	for c := range catalog.Checks {
		if c.Test != "http0" {
			report(state, c, "nyc", events.Unknown, now)
		}
	}
	s := newSurvey("fra", catalog, events.StatesRequest{Unusual: true})
	s.run(state, findings.New("fra"), now)
	if got := s.finish().Outliers; len(got) != 1 || got[0].Node != "nyc" || got[0].Checks != 20 || !got[0].Abstains {
		t.Errorf("got %v", got)
	}
}
