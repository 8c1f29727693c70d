package cause

import "github.com/dmonitor/dmonitor/pkg/events"

// unconfirmed begins a conclusion that the present votes don't support.
const unconfirmed = "Seen earlier, but not confirmed now: "

// AsOfNow returns the conclusion about an open outage as readers show it. latest has each node's present result, and agree is how many the
// outage needed. If the nodes abstain or have no majority, the outage stays open and nobody revises its diagnosis. Then the sentence is marked
// as old, and loses its evidence. A reader without any result may just have started, so it changes nothing.
func AsOfNow(w *events.Where, latest []events.NodeVote, agree int) *events.Where {
	var results, down int
	for _, v := range latest {
		if v.Status != "" {
			results++
		}
		if v.Vote == events.Down {
			down++
		}
	}
	if w == nil || results == 0 || down >= agree {
		return w
	}
	return &events.Where{Kind: w.Kind, Text: unconfirmed + w.Text, Shared: w.Shared}
}
