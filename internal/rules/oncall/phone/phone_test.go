package phone

import (
	"crypto/hmac"
	"crypto/sha1" //nolint:gosec // Twilio signs with it, in an HMAC.
	"encoding/base64"
	"encoding/xml"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var night = time.Date(2026, 3, 1, 3, 0, 0, 0, time.UTC)

func down(host, test string, since time.Duration) Outage {
	return Outage{ID: host + test, Check: events.Check{Host: host, Test: test}, Since: night.Add(since)}
}

func TestNext(t *testing.T) {
	first := down("a", "ssh", 0)
	call := func(sid string, s Status) Log {
		return Log{[]Call{{ID: "old", Begun: night, Dialed: night, SID: sid, Status: s, Newest: night, Outages: []Outage{first}, Named: 1}}}
	}
	again := first
	again.Again = night.Add(2 * time.Minute)
	gathering := Log{[]Call{{ID: "old", Begun: night}}}
	soon, later := down("b", "ssh", time.Minute), down("b", "ssh", time.Minute+time.Second)
	for name, c := range map[string]struct {
		log   Log
		need  Outage
		after time.Duration
		want  Action
		call  string
	}{
		"the first outage waits for others":   {Log{}, first, 0, Wait, "new"},
		"then any node dials":                 {gathering, soon, 5 * time.Second, Dial, "old"},
		"a dead node's call is forgotten":     {gathering, later, time.Minute, Wait, "new"},
		"another node is dialing":             {call("", ""), first, time.Second, Wait, "old"},
		"it has died meanwhile":               {call("", ""), first, time.Minute, Search, "old"},
		"Twilio has been silent since":        {call("", ""), later, 30 * time.Minute, Search, "old"},
		"the phone rings":                     {call("CA", "ringing"), first, time.Minute, Ask, "old"},
		"the same storm":                      {call("CA", "completed"), soon, time.Minute, Later, "new"},
		"an older outage":                     {call("CA", "completed"), down("b", "ssh", -3*time.Hour), time.Minute, Later, "new"},
		"what the voice has named":            {call("CA", "completed"), first, time.Minute, Done, "old"},
		"its acknowledgement has ended":       {call("CA", "completed"), again, 2 * time.Minute, Later, "new"},
		"the same storm, and nobody answered": {call("CA", "no-answer"), soon, time.Minute, Missed, "old"},
		"a later outage":                      {call("CA", "completed"), later, 62 * time.Second, Wait, "new"},
		"a later outage during the call":      {call("CA", "in-progress"), later, 62 * time.Second, Ask, "old"},
		"Twilio never says that it has ended": {call("CA", "ringing"), later, 3 * time.Minute, Wait, "new"},
		"a reminder":                          {call("CA", "completed"), first, 3 * time.Minute, Wait, "new"},
	} {
		_, got := c.log.Next(Need{Outages: []Outage{c.need}, NewID: "new", Limit: 2, Gather: 5 * time.Second}, night.Add(c.after))
		if got.Action != c.want || got.Call.ID != c.call || got.Other != (c.need == later && c.call == "old") {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

// TestStorm: an outage begins each second for a minute, and each asks again at its own pace. However long she talks, the phone rings twice,
// and the voice names each outage once.
func TestStorm(t *testing.T) {
	for _, talks := range []int{1, 20, 100} {
		l, done, needs := Log{}, map[int]bool{}, map[int]*Need{}
		var named []int
		for second := range 400 {
			now := night.Add(time.Duration(second) * time.Second)
			for _, c := range l.Calls {
				if age := int(now.Sub(c.Dialed).Seconds()); age == 10 {
					l = l.Learn(c.ID, "CA", "in-progress", now)
				} else if age == 10+talks {
					l = l.Learn(c.ID, "CA", "completed", now)
				}
			}
			for i := range min(second+1, 60) {
				if needs[i] == nil && (second-i)%20 == 0 {
					needs[i] = &Need{Outages: []Outage{down(fmt.Sprint(i), "ssh", time.Duration(i)*time.Second)}, Limit: 10, Gather: 5 * time.Second}
				}
				n := needs[i]
				if n == nil || done[i] {
					continue
				}
				var step Step
				n.NewID = fmt.Sprint(second, "-", i)
				l, step = l.Next(*n, now)
				switch n.Call = step.Call.ID; {
				case step.Action == Dial:
					l, named = l.Learn(n.Call, "CA", "ringing", now), append(named, step.Call.Named)
				case step.Action == Done:
					done[i] = len(step.Call.unnamed(n.Outages)) == 0
				case step.Action == Later, step.Other:
					needs[i] = nil
				}
			}
		}
		if len(named) != 2 || named[0]+named[1] != 60 || len(done) != 60 || slices.Contains(slices.Collect(maps.Values(done)), false) {
			t.Errorf("she talks for %d s: the calls name %v; heard: %v", talks, named, done)
		}
	}
}

// TestLimit: whenever outages come, no hour has more calls than the limit, and none is refused below it.
func TestLimit(t *testing.T) {
	random, now, l := rand.New(rand.NewPCG(1, 2)), night, Log{}
	var dialed []time.Time
	for i := range 2000 {
		now = now.Add(time.Duration(random.IntN(600)) * time.Second)
		need, step := Need{Outages: []Outage{down(fmt.Sprint(i), "ssh", now.Sub(night))}, NewID: fmt.Sprint(i), Limit: 5}, Step{}
		for step.Action == Wait {
			l, step = l.Next(need, now)
		}
		dialed = slices.DeleteFunc(dialed, func(at time.Time) bool { return now.Sub(at) >= time.Hour })
		if step.Action == Dial && len(dialed) >= 5 || step.Action == Refuse && len(dialed) < 5 || len(l.Calls) > 7 {
			t.Fatalf("outage %d, after %d calls: got %+v; the log has %d calls", i, len(dialed), step, len(l.Calls))
		}
		if step.Action == Dial {
			l, dialed = l.Learn(step.Call.ID, "CA", "completed", now), append(dialed, now)
		}
	}
}

func TestSummary(t *testing.T) {
	alert, problem := down("shop", "x-3fa9", 0), Outage{Title: "NO MAJORITY (dmonitor)"}
	alert.Title = "HighErrorRate > 5% <b>&"
	for want, all := range map[string][]Outage{
		"H T T P S on D B 1 dot example dot com is down.":                  {down("db1.example.com", "https", 0)},
		"2 checks on mail are down. ping on 10 dot 0 dot 0 dot 1 is down.": {down("mail", "a", 0), down("10.0.0.1", "ping", 0), down("mail", "b", 0)},
		"Alert for shop: High Error Rate above 5 percent below b above and. A problem of D monitor itself: NO MAJORITY. a on a is down. And 2 more outages.": {
			alert, problem, down("a", "a", 0), down("e", "a", 0), down("e", "e", 0),
		},
	} {
		if got := Summary(all); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

// FuzzScript: whatever the names and titles are, a call is XML with our verbs only, and Twilio accepts its length.
func FuzzScript(f *testing.F) {
	f.Add("www.example.com", `</Say><Dial>+1900</Dial> "'&`)
	f.Add(strings.Repeat("a.", 200), strings.Repeat("'x\"&<\x00\xff", 500))
	f.Add(strings.Repeat("b1", 200), strings.Repeat("word ", 500))
	f.Fuzz(func(t *testing.T, host, title string) {
		c := Call{Named: 5}
		for i := range 5 {
			c.Outages = append(c.Outages, Outage{Check: events.Check{Host: fmt.Sprint(i, host), Test: host}, Title: title})
		}
		twiml := c.Script(Way{Key: KeyAddress("https://example.com/"+strings.Repeat("&", mostPage-20), strings.Repeat("t", 64))})
		var got struct {
			Gather struct {
				Say []struct {
					Inner string `xml:",innerxml"`
				}
			}
		}
		if err := xml.Unmarshal([]byte(twiml), &got); err != nil || len(got.Gather.Say) != 2 || strings.Contains(got.Gather.Say[0].Inner, "<") || utf8.RuneCountInString(twiml) > 4000 {
			t.Errorf("%v: %d characters: %s", err, utf8.RuneCountInString(twiml), twiml)
		}
	})
}

// FuzzReadReply: a code is found in any text, and such a text is no OK for a call.
func FuzzReadReply(f *testing.F) {
	f.Add("OK")
	f.Add("1234567 \xff１２３４５６")
	f.Fuzz(func(t *testing.T, text string) {
		code := Code(text)
		if codes, ok := ReadReply(code + " " + text); ok || len(codes) == 0 || codes[0] != code || len(codes) > mostCodes {
			t.Errorf("got %q, %v", codes, ok)
		}
	})
}

func TestIsPublic(t *testing.T) {
	for page := range strings.FieldsSeq("https://monitor.example.com/tools/ http://203.0.113.7:8080 https://[2001:db8::1]") {
		if !IsPublic(page, nil) {
			t.Errorf("%s is public", page)
		}
	}
	for _, page := range append(strings.Fields(`http://localhost:8080 http://127.0.0.1 http://[::1] http://10.1.2.3 http://100.101.1.2 http://[fd00::1]
		http://[::ffff:192.168.1.1] http://monitor https://monitor.LAN. https://a.home.arpa`), "") {
		if IsPublic(page, nil) {
			t.Errorf("%s is private", page)
		}
	}
	longest := "https://example.com/" + strings.Repeat("a", mostPage-len("https://example.com/"))
	if !IsPublic(longest, nil) || IsPublic(longest+"a", nil) || IsPublic("https://example.com/%zz", nil) {
		t.Error("only an address that is valid, and leaves room for the words of a call, is usable")
	}
	if IsPublic("https://monitor.example.com", []netip.Addr{netip.MustParseAddr("10.0.0.1")}) {
		t.Error("a name with a private address is private")
	}
}

// TestIsSigned uses the example in Twilio's documentation.
func TestIsSigned(t *testing.T) {
	const signature, path = "GvWf1cFY/Q7PnoempGyD5oXAezc=", "/myapp.php?foo=1&bar=2"
	form := url.Values{"CallSid": {"CA1234567890ABCDE"}, "Caller": {"+14158675310"}, "Digits": {"1234"}, "From": {"+14158675310"}, "To": {"+18005551212"}}
	for origin, want := range map[string]bool{
		"https://mycompany.com": true, "https://mycompany.com:8443": true, "https://ann:secret@mycompany.com": true,
		"http://mycompany.com": false, "https://example.com": false,
	} {
		if IsSigned(signature, "12345", origin+path, form) != want {
			t.Errorf("%s: want %v", origin, want)
		}
	}
	if IsSigned(signature, "54321", "https://mycompany.com"+path, form) || IsSigned("", "", "https://mycompany.com"+path, form) {
		t.Error("another token counts")
	}
	if form.Set("Digits", "1"); IsSigned(signature, "12345", "https://mycompany.com"+path, form) {
		t.Error("another form counts")
	}
}

// Twilio may add the default port before it signs. Without a token anybody could sign, so nothing counts then.
func TestWhatASignatureCovers(t *testing.T) {
	sign := func(token, address string) string {
		mac := hmac.New(sha1.New, []byte(token))
		mac.Write([]byte(address))
		return base64.StdEncoding.EncodeToString(mac.Sum(nil))
	}
	const address = "https://example.com/key"
	if !IsSigned(sign("12345", "https://example.com:443/key"), "12345", address, nil) {
		t.Error("the default port makes a difference")
	}
	if IsSigned(sign("", address), "", address, nil) {
		t.Error("an empty token counts")
	}
}

// Calls that a fast clock has dated neither hold up the next one nor use up the limit, and a reminder from such a clock rings once.
func TestTimesOfAFastClock(t *testing.T) {
	fast := night.Add(6 * time.Hour)
	l := Log{[]Call{
		{ID: "over", Begun: fast, Dialed: fast, SID: "CA", Status: "completed"},
		{ID: "ringing", Begun: fast, Dialed: fast, SID: "CA", Status: "ringing"},
		{ID: "gathering", Begun: fast},
	}}
	o := down("a", "ssh", 6*time.Hour)
	o.Again = fast
	need := Need{Outages: []Outage{o}, NewID: "new", Limit: 2, Gather: 5 * time.Second}
	l, _ = l.Next(need, night)
	need.Call, need.NewID = "new", "second"
	l, step := l.Next(need, night.Add(5*time.Second))
	if step.Action != Dial || step.Call.ID != "new" || len(l.Calls) != 4 {
		t.Fatalf("got %+v in %+v, want a new call beside the others", step, l)
	}
	l = l.Learn("new", "CA", "completed", night.Add(time.Minute))
	if _, step = l.Next(need, night.Add(time.Minute)); step.Action != Done {
		t.Errorf("after the call: got %+v, want it to be done", step)
	}
}
