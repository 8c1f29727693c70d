package alert_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestATestIsNamedAfterItsAlert(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"DiskFull": "diskfull", " a/z: 0 `{ 9 ": "a-z-0-9", "äöü": "unnamed",
		strings.Repeat("x", 40): strings.Repeat("x", 32), strings.Repeat("x", 31) + " y": strings.Repeat("x", 31),
	} {
		r := fire("a")
		r.Name = name
		check := alert.CheckOf(r)
		if alert.NameOf(check) != want || check.AlertID() != r.ID() {
			t.Errorf("%q: got %s, want %s", name, check, want)
		}
		if got := alert.CheckOf(alert.Report{Action: alert.Close, Check: check}); got != check {
			t.Errorf("a close of %s is about %s", check, got)
		}
	}
}

// The ids are in the log, and name the records.
func TestTheIDOfAnAlertNeverChanges(t *testing.T) {
	t.Parallel()
	r := fire("a")
	own := r.ID()
	r.Member = "m"
	if own != "6b1ec0473502" || r.Group() != own || r.ID() != "3f972f96e917" {
		t.Errorf("the key's own alert is %s, and a member is %s of %s", own, r.ID(), r.Group())
	}
}

func TestTheTextsOfAReportAreBounded(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", 5000)
	r := alert.Report{Sender: long, Name: long, By: long, Reason: long, Member: long, Key: "a\xff", Alert: events.Alert{Title: long}}.Tidied()
	for name, text := range map[string]string{"sender": r.Sender, "name": r.Name, "by": r.By, "member": r.Member, "title": r.Alert.Title} {
		if len(text) > 256 {
			t.Errorf("%s has %d bytes", name, len(text))
		}
	}
	if len(r.Reason) > events.MaxReason/2 || r.Key != "a\uFFFD" {
		t.Errorf("the reason has %d bytes, and the key is %q", len(r.Reason), r.Key)
	}
}

func TestImplausibleTimesSayNothing(t *testing.T) {
	t.Parallel()
	inYear := func(n int) time.Time { return time.Date(n, 1, 1, 0, 0, 0, 0, time.UTC) }
	for at, stays := range map[time.Time]bool{time.Unix(0, 0): false, time.Unix(1, 0): true, inYear(9000): true, inYear(9001): false} {
		r := alert.Report{Starts: at, Ends: at}.Tidied()
		if r.Starts.Equal(at) != stays || r.Ends.Equal(at) != stays {
			t.Errorf("%v has become %v and %v", at, r.Starts, r.Ends)
		}
	}
}

// An item takes 24 bytes besides its text.
func labelOfSize(name string, size int) events.AlertLabel {
	return events.AlertLabel{Name: name, Value: strings.Repeat("v", size-24-len(name))}
}

func linkOfSize(text string, size int) events.AlertLink {
	const site = "https://example.com/"
	return events.AlertLink{Text: text, URL: site + strings.Repeat("x", size-24-len(text)-len(site))}
}

// padded returns a report whose title, description, severity and fields leave so many bytes free.
func padded(free int) alert.Report {
	a := events.Alert{Title: "title", Severity: "error"}
	for range 26 {
		a.Fields = append(a.Fields, labelOfSize("f", 250))
	}
	a.Description = strings.Repeat("d", alert.MaxText-10-26*250-free)
	return alert.Report{Alert: a}
}

func TestALargeAlertLosesItsLongestLabelsAndLinks(t *testing.T) {
	t.Parallel()
	for free, want := range map[int]string{
		800: "[a b c] [x y]",
		799: "[a b c] [y]", // the longest
		550: "[a b c] [y]",
		549: "[a b] [y]", // of equally long ones, a label goes first, and the last
		399: "[a] [y]",
		249: "[a] []",
		99:  "[] []",
		-1:  "[] []",
	} {
		r := padded(free)
		r.Alert.Labels = []events.AlertLabel{labelOfSize("a", 100), labelOfSize("b", 150), labelOfSize("c", 150)}
		r.Alert.Links = []events.AlertLink{linkOfSize("x", 250), linkOfSize("y", 150)}
		a := r.Tidied().Alert
		var labels, links []string
		for _, l := range a.Labels {
			labels = append(labels, l.Name)
		}
		for _, l := range a.Links {
			links = append(links, l.Text)
		}
		if got := fmt.Sprint(labels, links); got != want {
			t.Errorf("with %d bytes: got %s, want %s", free, got, want)
		}
	}
	r := padded(50)
	r.Alert.Links = []events.AlertLink{linkOfSize("x", 100)}
	if links := r.Tidied().Alert.Links; len(links) > 0 {
		t.Errorf("an alert without labels keeps %v", links)
	}
	r = padded(150)
	r.Alert.Labels = []events.AlertLabel{labelOfSize("a", 150)}
	r.Alert.Links = []events.AlertLink{linkOfSize("x", 100)}
	if a := r.Tidied().Alert; len(a.Labels) > 0 || len(a.Links) != 1 {
		t.Errorf("of one label and a shorter link, it keeps %v and %v", a.Labels, a.Links)
	}
}

func TestRoomForFurtherLabels(t *testing.T) {
	t.Parallel()
	further := slices.Repeat([]events.AlertLabel{labelOfSize("l", 30)}, 50)
	for free, want := range map[int]int{29: 0, 30: 1, 60: 2, 1600: events.MaxAlertFields - 26} {
		r := padded(free)
		if got := r.Room(further); got != want {
			t.Errorf("with %d bytes: %d labels fit, want %d", free, got, want)
		}
	}
}

func TestInvalidReports(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(*alert.Report){
		"want fire, resolve":  func(r *alert.Report) { r.Action = "expire" },
		"is no alert":         func(r *alert.Report) { r.Action = alert.Close },
		"sender is missing":   func(r *alert.Report) { r.Sender = "" },
		"the time is missing": func(r *alert.Report) { r.Received = time.Time{} },
		"expire is negative":  func(r *alert.Report) { r.Expire = -1 },
		"the key is reserved": func(r *alert.Report) { r.Key = "\x00overflowalert" },
		"host":                func(r *alert.Report) { r.Host = "a b" },
	} {
		r := newArbiter(t, small).received(fire("a"))
		change(&r)
		if err := r.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
