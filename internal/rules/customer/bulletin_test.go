package customer

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Subscribers get what recipients get, but only the latest of each incident.
func TestSubscribersGetTheLatestUpdate(t *testing.T) {
	w := newWorld(t)
	w.Catalog.Pages[0].Mail = &events.PageMail{}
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

func TestSubscribersGetOnlyWhatIsSaidWhileMailIsOn(t *testing.T) {
	w := newWorld(t)
	edit := func(minute int, mail *events.PageMail) {
		w.Catalog.Pages[0].Mail = mail
		w.page(minute)
	}
	edit(-10, &events.PageMail{})
	edit(-5, nil)
	w.down(0, card)
	edit(5, &events.PageMail{})
	if u := w.ForSubscribers("shop")[0]; !u.WhileOff {
		t.Errorf("%s is sent", u.Title)
	}
	w.Records["shop"].Subscribers = at(100_000) // A clock was wrong at that edit.
	w.page(6)
	w.up(10, card)
	w.page(20)
	if u := w.ForSubscribers("shop")[0]; u.WhileOff {
		t.Errorf("%s is not sent", u.Title)
	}
}
