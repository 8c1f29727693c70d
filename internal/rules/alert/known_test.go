package alert_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// member returns a report about one of the alerts that share the key "g".
func member(name string, report func(string) alert.Report) alert.Report {
	r := report("g")
	r.Member = name
	return r
}

var groupG = new(fire("g")).Group()

// membersIn returns the members in an answer. A star marks those with a text.
func membersIn(k alert.Known) string {
	var all []string
	for _, s := range k.Alerts {
		if s.Alert != nil {
			s.Member += "*"
		}
		all = append(all, s.Member)
	}
	return strings.Join(all, " ")
}

func TestAnAnswerHasWhatWasAsked(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, alert.DefaultLimits)
	a.take(fire("g"), member("a", resolve), member("b", fire), member("c", warn), member("d", warn), member("e", fire), member("f", fire))
	for want, q := range map[string]alert.Question{
		"*":               {},
		"* a b c d e f":   {Members: true},
		"* a b c* d* e f": {Members: true, Warnings: true},
		"* a b c d* e f":  {Members: true, Warnings: true, From: "d"},
		"* a e*":          {Named: []string{"a", "e"}},
		"* b c d e":       {Examples: true},
		"* b c d e f*":    {Examples: true, Named: []string{"f"}},
	} {
		q.Groups = []string{groupG}
		for range 5 { // The members are in a map.
			if got := membersIn(a.Answer(q)); got != want {
				t.Errorf("%+v: got %q, want %q", q, got, want)
			}
		}
	}
}

func TestAnAnswerHasAHundredTexts(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, alert.DefaultLimits)
	for i := range 101 {
		a.take(member(fmt.Sprint(i), warn))
	}
	k := a.Answer(alert.Question{Groups: []string{groupG}, Members: true, Warnings: true})
	if n := strings.Count(membersIn(k), "*"); n != 100 {
		t.Errorf("%d texts", n)
	}
}

func TestAnAnswerNamesTheRefusedMembersThatStillFire(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, alert.Limits{Each: alert.Count{Daily: 9}, Sure: alert.Count{Daily: 9}})
	a.take(fire("g"), member("d", fire), member("c", fire), member("b", fire), member("a", fire), member("b", resolve))
	k := a.Answer(alert.Question{Groups: []string{groupG}, Members: true})
	if got := k.Refused[groupG]; !slices.Equal(got, []string{"a", "c", "d"}) || !k.HasFired(groupG) {
		t.Errorf("%+v", k)
	}
}

func TestWhatIsKnownOfAnAlert(t *testing.T) {
	t.Parallel()
	opened, closed := eventsOf(t, "g")
	for name, c := range map[string]struct {
		story func(a *arbiter)
		want  string
	}{
		"it fires":              {func(a *arbiter) { a.take(fire("g")) }, "fired true, open true db1"},
		"it is over":            {func(a *arbiter) { a.take(fire("g"), resolve("g")) }, "fired true, open false "},
		"it was only resolved":  {func(a *arbiter) { a.take(resolve("g")) }, "fired false, open false "},
		"only the log has it":   {func(a *arbiter) { a.Logged(opened, 1, a.now) }, "fired true, open true db1"},
		"only the log had it":   {func(a *arbiter) { a.Logged(closed, 1, a.now) }, "fired true, open false "},
		"the log lacks its end": {func(a *arbiter) { a.Logged(opened, 1, a.now); a.take(resolve("g")) }, "fired true, open false "},
	} {
		a := newArbiter(t, small)
		c.story(a)
		s := a.Answer(alert.Question{Groups: []string{groupG}}).Own(groupG)
		if got := fmt.Sprintf("fired %t, open %t %s", s.Fired, s.Open, s.Host); got != c.want {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestTheArbiterWithTheLatestReportIsRight(t *testing.T) {
	t.Parallel()
	text := &events.Alert{Title: "full"}
	later := start.Add(time.Second)
	got := alert.Combine([]alert.Known{
		{Unsure: true, Refused: map[string][]string{"g": {"x", "z"}}, Alerts: []alert.State{
			{Group: "g", Member: "ended", Latest: start, Fired: true, Open: true, Host: "db", Alert: text},
			{Group: "g", Member: "open", Latest: start, Fired: true, Open: true, Host: "old"},
			{Group: "g", Member: "over", Latest: later, Fired: true},
			{Group: "h", Member: "over", Latest: start},
		}},
		{Refused: map[string][]string{"g": {"y", "z"}}, Alerts: []alert.State{
			{Group: "g", Member: "ended", Latest: later},
			{Group: "g", Member: "open", Latest: later, Fired: true, Open: true, Host: "new"},
			{Group: "g", Member: "over", Latest: start},
		}},
	})
	want := alert.Known{Refused: map[string][]string{"g": {"x", "y", "z"}}, Alerts: []alert.State{
		{Group: "g", Member: "ended", Latest: later, Fired: true, Disputed: true, Host: "db", Alert: text},
		{Group: "g", Member: "open", Latest: later, Fired: true, Open: true, Host: "new"},
		{Group: "g", Member: "over", Latest: later, Fired: true},
		{Group: "h", Member: "over", Latest: start},
	}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
	if unended := got.Unended("g"); !slices.Equal(unended, []string{"ended", "open", "x", "y", "z"}) {
		t.Errorf("an end has to name %q", unended)
	}
	if got.HasFired("h") || !alert.Combine([]alert.Known{{Unsure: true}, {Unsure: true}}).Unsure {
		t.Error("h has fired, or two unsure answers make a sure one")
	}
}

func TestInquireAsksAgainForMissingTexts(t *testing.T) {
	t.Parallel()
	text := &events.Alert{Title: "slow"}
	warning := func(member string, a *events.Alert) alert.State {
		return alert.State{Group: "g", Member: member, Open: true, Warning: true, Alert: a}
	}
	for name, c := range map[string]struct {
		wantsTexts bool
		second     []alert.State
		err        error
		want       string
	}{
		"no texts are wanted":    {false, nil, nil, "a* b c outage; asked 1, unsure false"},
		"the second answer does": {true, []alert.State{warning("a", nil), warning("b", text), warning("c", text)}, nil, "a* b* c* outage; asked 2, unsure false"},
		"it lacks them, too":     {true, nil, nil, "a* b c outage; asked 2, unsure true"},
		"it fails":               {true, []alert.State{warning("b", text)}, alert.ErrUnsafe, "a* b* c outage; asked 2, unsure true"},
	} {
		asked := 0
		k, err := alert.Inquire(alert.Question{Warnings: c.wantsTexts}, func(q alert.Question) (alert.Known, error) {
			asked++
			if q.From == "b" {
				return alert.Known{Alerts: c.second}, c.err
			}
			outage := alert.State{Group: "g", Member: "outage", Open: true}
			return alert.Known{Alerts: []alert.State{warning("a", text), warning("b", nil), warning("c", nil), outage}}, nil
		})
		if got := fmt.Sprintf("%s; asked %d, unsure %t", membersIn(k), asked, k.Unsure); got != c.want || err != nil {
			t.Errorf("%s: %s, %v", name, got, err)
		}
	}
}

func TestAKeysOwnAlertHasNoMember(t *testing.T) {
	t.Parallel()
	k := alert.Known{Alerts: []alert.State{{Group: "other"}, {Group: "g", Member: "m"}, {Group: "g", Host: "own"}}}
	if got := k.Own("g"); got.Host != "own" {
		t.Errorf("%+v", got)
	}
}
