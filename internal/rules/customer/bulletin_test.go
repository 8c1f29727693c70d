package customer

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
)

// Subscribers get what recipients get, but only the latest of each incident.
func TestSubscribersGetTheLatestUpdate(t *testing.T) {
	w := newWorld(t)
	latest := func(minute int) subscriber.Update {
		t.Helper()
		w.page(minute)
		all, notices := w.ForSubscribers("shop"), w.Notices()
		if want := notices[len(notices)-1].Bulletin; len(all) != 1 || all[0].Text != want.Text || all[0].Title != want.Title {
			t.Fatalf("%+v, want only %+v", all, want)
		}
		return all[0]
	}
	w.down(0, card)
	began := latest(5)
	w.up(10, card)
	ended := latest(20)
	if ended.Topic != began.Topic || ended.Number <= began.Number {
		t.Errorf("%+v doesn't replace %+v", ended, began)
	}
	if began.Rank != subscriber.OpenIncident || ended.Rank != subscriber.EndedIncident {
		t.Errorf("the ranks are %d and %d", began.Rank, ended.Rank)
	}
	w.down(100, card)
	w.page(105)
	if all := w.ForSubscribers("shop"); len(all) != 2 || all[0].Topic == all[1].Topic || all[0].Rank > all[1].Rank {
		t.Errorf("a relapse must neither replace nor overtake the end of the first incident: %+v", all)
	}
}
