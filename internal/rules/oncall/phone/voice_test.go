package phone

import (
	"strings"
	"testing"
)

// The voice offers the best way to acknowledge that there is, and a key is gathered only if it can do something.
func TestScript(t *testing.T) {
	outage, problem := placed("c", 0, "", down("mail", "ping", 0)), placed("c", 0, "", Outage{Title: "no majority"})
	both := Way{Key: "https://example.com/key", SMS: true}
	for name, c := range map[string]struct {
		call    Call
		way     Way
		says    string
		gathers bool
	}{
		"a key":                {outage, both, "ping on mail is down. To acknowledge, press 1.", true},
		"a reply":              {outage, Way{SMS: true}, "ping on mail is down. To acknowledge, send the text message O K to this number.", false},
		"neither":              {outage, Way{}, "ping on mail is down.", false},
		"a problem":            {problem, both, "A problem of D monitor itself: no majority.", false},
		"a test with a key":    {Call{Test: true}, both, "This is a test. Nothing is wrong. To test the key that acknowledges, press 1.", true},
		"a test without a key": {Call{Test: true}, Way{SMS: true}, "This is a test. Nothing is wrong.", false},
	} {
		got := c.call.Script(c.way)
		if !strings.Contains(got, ">This is D monitor. "+c.says+"<") || strings.Contains(got, "<Gather") != c.gathers {
			t.Errorf("%s: got %s", name, got)
		}
	}
}

// The voice says where checks break only if that is the same place for all. It counts only the checks of a host that are in the same state.
func TestWhatTheVoiceSumsUp(t *testing.T) {
	breaks := func(host, where string) Outage {
		o := down(host, "ping", 0)
		o.Where = where
		return o
	}
	flapping, alert := down("mail", "imap", 0), down("mail", "queue", 0)
	flapping.State, alert.Title = "flapping", "Queue full"
	const two, router = "ping on mail is down. ping on shop is down.", "It breaks at the router"
	for name, c := range map[string]struct {
		all  []Outage
		want string
	}{
		"one place":            {[]Outage{breaks("mail", router)}, "ping on mail is down. It breaks at the router."},
		"the same for both":    {[]Outage{breaks("mail", router), breaks("shop", router)}, two + " For each of them: It breaks at the router."},
		"two places":           {[]Outage{breaks("mail", router), breaks("shop", "It breaks at the host")}, two},
		"two states":           {[]Outage{breaks("mail", ""), flapping}, "ping on mail is down. imap on mail is flapping."},
		"a check and an alert": {[]Outage{breaks("mail", ""), alert}, "ping on mail is down. Alert for mail: Queue full."},
		"an alert and a check": {[]Outage{alert, breaks("mail", "")}, "Alert for mail: Queue full. ping on mail is down."},
	} {
		if got := Summary(c.all); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

func TestALongTitleIsCutAfterAWord(t *testing.T) {
	fits := strings.Repeat("word ", mostSpoken/5-1) + "words"
	for text, want := range map[string]string{
		fits:                              fits,
		fits + "s":                        strings.TrimSuffix(fits, " words") + ", and so on",
		strings.Repeat("a", 2*mostSpoken): strings.Repeat("a", mostSpoken) + ", and so on",
	} {
		if got := title(text); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestSignsDoNotReachTwilioAsTheyAre(t *testing.T) {
	if got := title("disk_full [90%]: db, www"); got != "disk full 90 percent : db, www" {
		t.Errorf("the title is %q", got)
	}
	if got := Reply("a < b", "https://example.com/?a&b"); !strings.Contains(got, `action="https://example.com/?a&amp;b"><Say language="en-US">a &lt; b<`) {
		t.Errorf("the reply is %s", got)
	}
}
