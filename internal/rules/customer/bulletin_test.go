package customer

import (
	"slices"
	"strings"
	"testing"
	"time"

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

func TestSubscribersHearOfDailyMaintenanceOnce(t *testing.T) {
	const planned, completed = "Planned maintenance: backup", "Maintenance completed: backup"
	for name, c := range map[string]struct {
		days          []string
		inSecondNight func(*world)
		want          []string
	}{
		"daily":       {events.Weekdays(), func(*world) {}, []string{planned}},
		"on workdays": {[]string{"mon", "tue", "wed", "thu", "fri"}, func(*world) {}, []string{planned}},
		"weekly":      {[]string{"fri"}, func(*world) {}, []string{planned, planned, "Maintenance in progress: backup", completed}},
		"removed":     {events.Weekdays(), func(w *world) { w.window("pay", 26*60) }, []string{planned, "Maintenance cancelled: backup"}},
		"one night takes longer": {
			events.Weekdays(), func(w *world) { w.silence("pay", 26*60, 29*60, "public: backup") }, []string{planned, "Maintenance has a new end: backup", completed},
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.Catalog.Pages[0].Mail = &events.PageMail{}
			w.window("pay", 0, events.Window{Days: c.days, At: "04:00", For: events.Millis(2 * time.Hour), Because: "public: backup"})
			var keys, got []string
			for hour := range 8 * 24 {
				if hour == 26 {
					c.inSecondNight(w)
				}
				w.page(60 * hour)
				for _, u := range w.ForSubscribers("shop") {
					if !slices.Contains(keys, u.Key) {
						keys = append(keys, u.Key)
						got = append(got, strings.TrimPrefix(u.Title, "[Shop] "))
					}
				}
			}
			if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(c.want))) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestMailsSayDailyInsteadOfEachDate(t *testing.T) {
	for days, isDaily := range map[int]bool{7: true, 6: false} {
		t.Run(events.Count(days, "day"), func(t *testing.T) {
			w := newWorld(t)
			w.Catalog.Pages[0].Mail = &events.PageMail{}
			line := func(at string) []events.Window {
				return []events.Window{{Days: events.Weekdays()[:days], At: at, For: events.Millis(time.Hour), Because: "public: backup"}}
			}
			for minute, lines := range [][]events.Window{line("14:00"), line("16:00"), nil} { // announced, moved, cancelled
				w.window("pay", minute, lines...)
				w.page(minute)
				all := w.ForSubscribers("shop")
				text := all[len(all)-1].Text
				isShort := strings.Count(text, "\n") < 7
				if strings.Contains(text, "daily") != isDaily || isShort != isDaily {
					t.Errorf("on %d days: %s", days, text)
				}
			}
		})
	}
}
