package subscriber

import (
	"slices"
	"testing"
)

func TestWhatTheWriterOfAnUpdateIsTold(t *testing.T) {
	t.Parallel()
	for want, counts := range map[string]*Tally{
		"Each update goes to the subscribers of shop by mail. They can't be counted now.":                                        nil,
		"The page shop has no subscribers.":                                                                                      {Aside: 1},
		"Each update goes to 29 subscribers of shop by mail. That takes less than a minute.":                                     {Subscribed: 29},
		"Each update goes to 30 subscribers of shop by mail. That takes about 1 min. Earlier updates still have 1 mail to send.": {Subscribed: 30, Waiting: 1},
	} {
		equal(t, "the text", Audience{Page: "shop", PerMinute: 30, Counts: counts}.Text(), want)
	}
}

func TestOnlyThoseWhoAgreedAreListed(t *testing.T) {
	t.Parallel()
	later := start.Add(day)
	l := List{
		{ID: "a", Address: "cy@example.com", Since: start, Aside: Aside{later, "550"}},
		{ID: "b", Address: "unconfirmed@example.com"},
		{ID: "c", Address: ann, Since: start},
	}
	want := []Listed{{"c", ann, StandsSubscribed, start, ""}, {"a", "cy@example.com", StandsAside, later, "550"}}
	if got := l.Listed(); !slices.Equal(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
}
