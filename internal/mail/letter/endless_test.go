package letter

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAnAlertThatMayNeverEndSaysHowToCloseIt(t *testing.T) {
	endless, other, expires := alerted("disk-1a2b", "Disk is full"), alerted("load-3c4d", "Load is high"), alerted("swap-5e6f", "No swap")
	endless.Alert.NoExpiry, other.Alert.NoExpiry = true, true
	other.Outage, expires.Outage = "0123456789abcdef", "fedcba9876543210"
	manual := alerted("call-7a8b", "A customer called")
	manual.Alert.Manual = true
	item := func(o events.Outage) Item { return Item{Notice: noticeOf(o)} }
	acknowledged, over := item(endless), item(endless)
	acknowledged.Acknowledged, over.Closed = &events.Remark{By: "ann", Time: endless.Time}, endless.Time.Add(time.Minute)
	command := "dmonitor resolve " + endless.Check.String()
	for name, c := range map[string]struct {
		items []Item
		says  []string // none: it says nothing of closing
	}{
		"alone":        {[]Item{item(endless)}, []string{"may never end by itself", "open the link for acknowledging", command}},
		"acknowledged": {[]Item{acknowledged}, []string{"may never end by itself", "To close it:", command}},
		"of a person":  {[]Item{item(manual)}, []string{"end by itself: close it", "dmonitor resolve " + manual.Check.String()}},
		"one of two":   {[]Item{item(endless), item(expires)}, []string{"Disk is full", "may never end by itself", "through the link", command}},
		"two of three": {[]Item{item(endless), item(other), item(expires)}, []string{"2 of these alerts may never end by themselves", command}},
		"it expires":   {[]Item{item(expires)}, nil},
		"it is over":   {[]Item{over}, nil},
		"its end":      {[]Item{item(removed(endless, time.Hour))}, nil},
	} {
		o := optionsFor(c.items[0].Notice)
		o.Page, o.Answer = "https://monitor.example.com", func(...events.Notice) string { return "token" }
		l := WriteGroup(c.items, o)
		for part, text := range map[string]string{"text": strings.Join(strings.Fields(l.Text), " "), "HTML": strings.Join(strings.Fields(l.HTML), " ")} {
			for _, want := range c.says {
				if !strings.Contains(text, want) {
					t.Errorf("%s: the %s lacks %q:\n%s", name, part, want, l.Text)
				}
			}
			if c.says == nil && strings.Contains(text, "dmonitor resolve") {
				t.Errorf("%s: the %s offers to close it:\n%s", name, part, l.Text)
			}
		}
	}
}
