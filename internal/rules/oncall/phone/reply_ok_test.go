package phone

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// message returns a message at some minute. Each letter is an outage. A capital one was settled before the reply at minute 10, and x after it.
func message(to string, minute int, outages string) Message {
	m := Message{Recipient: to, Time: night.Add(time.Duration(minute) * time.Minute)}
	for id := range strings.SplitSeq(outages, "") {
		o := Mention{Outage: id}
		if id != strings.ToLower(id) {
			o.Settled = night.Add(9 * time.Minute)
		} else if id == "x" {
			o.Settled = night.Add(11 * time.Minute)
		}
		m.Outages = append(m.Outages, o)
	}
	return m
}

func TestMeant(t *testing.T) {
	sms := func(minute int, outages string) Message { return message("twilio/ann", minute, outages) }
	call := func(minute int, outages string) *Message { return new(message("call/ann", minute, outages)) }
	rangOut := func(minute int, outages string) Message {
		m := call(minute, outages)
		m.RangOut = true
		return *m
	}
	justAfter := *call(9, "a")
	justAfter.JustAfter = true
	for name, c := range map[string]struct {
		all      []Message
		answered *Message
		want     string
	}{
		"no message":                               {nil, nil, ""},
		"one SMS":                                  {[]Message{sms(1, "ab")}, nil, "ab"},
		"two":                                      {[]Message{sms(1, "a"), sms(2, "b")}, nil, "b a"},
		"one of them is settled":                   {[]Message{sms(1, "a"), sms(2, "B")}, nil, "a"},
		"it is settled only after the reply":       {[]Message{sms(1, "a"), sms(2, "x")}, nil, "x a"},
		"a reminder is no second message":          {[]Message{sms(1, "a"), sms(2, "a")}, nil, "a"},
		"a reminder of only a part is":             {[]Message{sms(1, "ab"), sms(2, "a")}, nil, "a ab"},
		"an SMS after the reply":                   {[]Message{sms(12, "a")}, nil, ""},
		"only by a clock that is ahead":            {[]Message{sms(11, "a")}, nil, "a"},
		"then it is in doubt with an older one":    {[]Message{sms(1, "a"), sms(11, "b")}, nil, "b a"},
		"an SMS of the day before":                 {[]Message{sms(-24*60, "a")}, nil, ""},
		"an answered call after an SMS":            {[]Message{sms(1, "a")}, call(2, "b"), "b"},
		"its outage is settled, and no other is":   {[]Message{sms(1, "a")}, call(2, "B"), "B"},
		"her next step is an SMS about the same":   {[]Message{sms(1, "a"), sms(3, "b")}, call(2, "b"), "b"},
		"an SMS about another outage has followed": {[]Message{sms(3, "a")}, call(2, "b"), "a b"},
		"a call that rang out has followed":        {[]Message{rangOut(3, "a")}, call(2, "b"), "a b"},
		"so has one that was just taken":           {[]Message{justAfter}, call(2, "b"), "a b"},
		"an earlier call has its verdict":          {[]Message{*call(3, "a")}, call(2, "b"), "b"},
		"the call's own verdict is no message":     {[]Message{*call(4, "b"), sms(3, "a")}, call(2, "b"), "a b"},
		"the call is newer than its SMS":           {[]Message{sms(3, "a"), sms(4, "ab")}, call(2, "b"), "ab"},
		"an SMS stands for a call that rang out":   {[]Message{sms(1, "ab"), rangOut(2, "a")}, nil, "ab"},
		"but not for one about something else":     {[]Message{sms(1, "a"), rangOut(2, "b")}, nil, "b a"},
		"an SMS of exactly a day before":           {[]Message{sms(10-24*60, "a")}, nil, "a"},
		"the call was settled long before":         {[]Message{sms(3, "a")}, call(-300, "B"), "a"},
	} {
		reply := night.Add(10 * time.Minute)
		var got []string
		for _, m := range Meant(Before(c.all, c.answered, reply), c.answered, reply) {
			ids := ""
			for _, o := range m.Outages {
				ids += o.Outage
			}
			got = append(got, ids)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// TestReplies: a phone that answers every SMS by itself gets one response for each of our messages, and the record stays small.
func TestReplies(t *testing.T) {
	messages := []Message{message("twilio/ann", 1, "a"), message("twilio/ann", 2, "b")}
	var r Replies
	for i := range 500 {
		var respond bool
		r, respond = r.With(fmt.Sprint(i), messages, night)
		if respond != (i < 2) || !r.Has(fmt.Sprint(max(i-50, 0))) || len(r.Handled) > mostHandled+1 {
			t.Fatalf("reply %d: got %v, %+v", i, respond, r)
		}
	}
	later := message("twilio/ann", 3*24*60, "c")
	if r, _ = r.With("late", []Message{later}, later.Time); len(r.Spent) != 1 {
		t.Errorf("three days later the record has %+v", r.Spent)
	}
}

// TestHeard: an OK can't mean a call of the day before, or one that has named nothing to acknowledge.
func TestHeard(t *testing.T) {
	answered := func(id string, minute int, about Outage) Call {
		at := night.Add(time.Duration(minute) * time.Minute)
		return Call{ID: id, SID: "CA", Status: "completed", Dialed: at, Answered: at, Outages: []Outage{about}, Named: 1}
	}
	l := Log{[]Call{answered("outage", 0, down("a", "ssh", 0)), answered("problem", 1, Outage{ID: "t", Title: "no majority"})}}
	if c := l.Heard(night.Add(time.Hour)); c == nil || c.ID != "outage" {
		t.Errorf("after an hour: %+v", c)
	}
	if c := l.Heard(night.Add(RepliesFor + time.Hour)); c != nil {
		t.Errorf("after a day: %+v", c)
	}
}

// An OK that was written before its only open message must not acknowledge that: she has answered an earlier one, which is settled.
func TestDoubt(t *testing.T) {
	reply := night.Add(10 * time.Minute)
	justAfter, rangOut, stuck := message("call/ann", 9, "b"), message("call/ann", 9, "b"), message("twilio/ann", 5, "b")
	justAfter.JustAfter, rangOut.RangOut, stuck.RangOut = true, true, true
	lagging := message("twilio/ann", 10, "b")
	lagging.Time = reply.Add(recordLag)
	for name, c := range map[string]struct {
		only Message
		want string
	}{
		"an SMS before the reply":      {message("twilio/ann", 9, "b"), ""},
		"one in the same second":       {message("twilio/ann", 10, "b"), ""},
		"one that we have dated late":  {lagging, ""},
		"nothing is open":              {message("twilio/ann", 9, "B"), ""},
		"one after it":                 {message("twilio/ann", 11, "b"), "you may not have seen the latest message"},
		"a call that was taken after":  {justAfter, "you may not have seen the latest message"},
		"a call that rang out":         {rangOut, "you have missed the call"},
		"an SMS that stayed at Twilio": {stuck, "you may not have seen the latest message"},
	} {
		all := Before([]Message{message("twilio/ann", 1, "A"), c.only}, nil, reply)
		if got := Doubt(all, Meant(all, nil, reply), reply); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
	first := []Message{message("twilio/ann", 11, "b")}
	if got := Doubt(first, first, reply); got != "" {
		t.Errorf("she has had no other message, so our clock is ahead: got %q", got)
	}
}

func TestOKInAPauseMeansTheLastMessageThatSheHasGot(t *testing.T) {
	inSeries := func(minute int, outage string) Message {
		m := message("call/ann", minute, outage)
		m.Outages[0].InSeries = true
		return m
	}
	missed := inSeries(2, "B")
	missed.RangOut = true
	for name, c := range map[string]struct {
		last Message
		want string
	}{
		"she has got both":               {inSeries(2, "B"), "B"},
		"she has missed the last":        {missed, "A"},
		"the last has crossed her reply": {inSeries(11, "B"), "A"},
		"the series of the last is over": {message("call/ann", 2, "B"), ""},
	} {
		var got []string
		for _, m := range MeantInSeries([]Message{inSeries(1, "A"), c.last}, night.Add(10*time.Minute)) {
			got = append(got, m.Outages[0].Outage)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
