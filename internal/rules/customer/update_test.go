package customer

import "testing"

// Ann withdraws an incident, and Bob writes an update on a node that doesn't know that yet. The incident stays withdrawn.
func TestUpdateThatCrossesAWithdrawal(t *testing.T) {
	w := newWorld(t)
	u, _ := w.write(0, Request{Page: "shop", Title: "Cards fail", Components: []string{"pay/cards"}})
	w.write(1, Request{Incident: u.Incident, Stage: Withdraw})
	w.Updates = append(w.Updates, Update{ID: "late", Incident: u.Incident, Page: "shop", Time: at(2), Stage: Resolved, Text: "It works."})
	if i := w.page(3).Incidents[0]; i.Ending != Withdrawn || !i.Ended.Equal(at(1)) {
		t.Errorf("it ended at %v as %q", i.Ended, i.Ending)
	}
}

// A person resolves an incident before the node knows that its checks are down. It stays open, and ends by itself after the outage.
func TestResolvedWhileAnOutageIsOnItsWay(t *testing.T) {
	w := newWorld(t)
	u, _ := w.write(0, Request{Page: "shop", Title: "Cards fail", Components: []string{"pay/cards"}})
	w.page(1)
	w.write(10, Request{Incident: u.Incident, Stage: Resolved})
	w.down(5, card)
	w.want(11, "operational major; open investigating@0 resolved@10")
	w.up(12, card)
	w.want(20, "operational operational; over investigating@0 resolved@10 resolved@14")
}

// The first Record of a page finds an update about an incident whose outage it doesn't find. That incident is over, and gets no further entry.
func TestFirstRecordWithAnUpdateButNoOutage(t *testing.T) {
	t.Parallel()
	w := &world{shop(), t}
	w.Updates = []Update{{ID: "u1", Incident: "gone", Page: "shop", Time: at(0), Stage: Monitoring, Text: "We watch it.", During: true}}
	w.want(60, "operational operational; over monitoring@0")
}
