package dashboard

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The pages count sites only where nodes have sites. Otherwise they count nodes.
func TestSitesOrNodes(t *testing.T) {
	for voters, siteOfFra := range map[string]string{"nodes": "fra", "sites": "frankfurt"} {
		t.Run(voters, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				s, ssh, now := newStage(t, Options{}), events.Check{Host: "www.example.com", Test: "ssh"}, time.Now()
				s.configure(ssh)
				id := events.OutageID(ssh, "round")
				_, err := s.bus.Propose(t.Context(), events.Outage{
					ID: events.EventID(id, events.Opened), Outage: id, Event: events.Opened, Check: ssh, Time: now, Opened: now, Agree: 2, Able: 3,
					Round: "round", Reason: "both report DOWN", By: "fra", Votes: []events.NodeVote{
						{Node: "fra", Site: siteOfFra, Vote: events.Down, Status: events.Fail, Time: now, Result: "r"},
						{Node: "nyc", Site: "nyc", Vote: events.Down, Status: events.Fail, Time: now, Result: "r"},
					},
				}, 0)
				must(t, err)
				s.until("/", id)
				s.until("/outage/"+id, "3 "+voters+" can run this check")
				must(t, s.bus.Publish(&events.Presence{Node: "fra", Site: siteOfFra, Version: "test", Instance: "i"}))
				s.result(ssh, "fra", events.Fail, "refused")
				s.until("/", "the only "+voters[:4]+" reports down")
				s.until("/check/www.example.com/ssh", "when 2 "+voters+" report DOWN at the same time")
			})
		})
	}
}
