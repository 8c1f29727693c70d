package scheduler

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Customers still read a channel after it has left its page. It gets outages only when its file asks for them, or is a new one.
func TestAChannelLeavesItsPage(t *testing.T) {
	t.Parallel()
	const chat, page = "slack/customers", "components:\n  Shop: [www/ssh]\n"
	const named, url = page + "recipients: [" + chat + "]\n", "url: https://chat.example.com/hook\n"
	type step struct {
		page, channel string // empty: there is no such file
		restart       bool
		getsOutages   bool
		isReported    bool
	}
	for name, steps := range map[string][]step{
		"taken off":             {{named, url, false, false, false}, {page, url, false, false, true}, {"", url, true, false, true}},
		"while the node is off": {{named, url, false, false, false}, {"", url, true, false, true}, {named, url, false, false, false}},
		"given to the team":     {{named, url, false, false, false}, {page, url, false, false, true}, {page, url + "operator: true", false, true, false}},
		"removed and made anew": {{named, url, false, false, false}, {"", "", false, false, false}, {"", url, false, true, false}},
		"it was the team's":     {{named, url + "operator: true", false, true, false}, {"", url, false, true, false}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				b := contributing(t)
				for i, s := range steps {
					if s.restart {
						b = contributing(t, b.has["tokyo"])
					}
					files := fstest.MapFS{"hosts.d/www/ssh": {}, "alert.d/ops@example.com": {}}
					for file, text := range map[string]string{"status.d/shop/page": s.page, "alert.d/" + chat: s.channel} {
						if text != "" {
							files[file] = &fstest.MapFile{Data: []byte(text), Mode: 0o600}
						}
					}
					snapshot, problems := confdir.Read(files, confdir.Defaults{Interval: time.Minute, Timeout: time.Second})
					if len(problems) > 0 {
						t.Fatal(problems)
					}
					b.read(snapshot, nil)
					synctest.Wait()
					c := events.Merge([]events.Contribution{b.has["tokyo"]})
					if !s.restart {
						b.catalogs <- c
						synctest.Wait()
					}
					if gets := slices.Contains(c.RecipientsOf(events.Check{Host: "www", Test: "ssh"}), chat); gets != s.getsOutages {
						t.Errorf("step %d: it gets outages: %t", i+1, gets)
					}
					if isStaff := slices.Contains(oncall.Staff(c), chat); isStaff != s.getsOutages {
						t.Errorf("step %d: it is staff: %t", i+1, isStaff)
					}
					flaws := confdir.Flaws(c, nil, 0)
					if strings.Contains(fmt.Sprint(flaws), "it was the channel of a status page") != s.isReported {
						t.Errorf("step %d: flaws: %v", i+1, flaws)
					}
				}
			})
		})
	}
}
