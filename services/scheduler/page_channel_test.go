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
		page, channel           string // empty: there is no such file
		inGit, noTeam, restart  bool   // inGit: another source has a page that names the channel
		getsOutages, isReported bool
	}
	onPage, left := step{page: named, channel: url}, step{channel: url, isReported: true}
	for name, steps := range map[string][]step{
		"taken off":             {onPage, {page: page, channel: url, isReported: true}, left},
		"while the node is off": {onPage, {channel: url, restart: true, isReported: true}, onPage},
		"another source's page": {{channel: url, inGit: true}, left},
		"given to the team":     {onPage, left, {channel: url + "operator: true", getsOutages: true}},
		"removed and made anew": {onPage, {}, {channel: url, restart: true, getsOutages: true}},
		"it was the team's":     {{page: named, channel: url + "operator: true", getsOutages: true}, {channel: url, getsOutages: true}},
		"it was the only one":   {{page: named, channel: url, noTeam: true, getsOutages: true}, {channel: url, getsOutages: true}},
		"the team is replaced":  {onPage, left, {channel: url, noTeam: true, getsOutages: true, isReported: true}, left},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				b := contributing(t)
				for i, s := range steps {
					if s.restart {
						b = contributing(t, b.has["tokyo"])
					}
					files := fstest.MapFS{"hosts.d/www/ssh": {}}
					if !s.noTeam {
						files["alert.d/ops@example.com"] = &fstest.MapFile{}
					}
					for file, text := range map[string]string{"status.d/shop/page": s.page, "alert.d/" + chat: s.channel} {
						if text != "" {
							files[file] = &fstest.MapFile{Data: []byte(text), Mode: 0o600}
						}
					}
					git := events.Contribution{Node: "git"}
					if s.inGit {
						git.Pages = []events.StatusPage{{Name: "shop", Recipients: []string{chat}}}
					}
					c := b.putInForce(files, git)
					if gets := slices.Contains(c.RecipientsOf(events.Check{Host: "www", Test: "ssh"}), chat); gets != s.getsOutages {
						t.Errorf("step %d: it gets outages: %t", i+1, gets)
					}
					if isStaff := slices.Contains(oncall.Staff(c), chat); isStaff != s.getsOutages {
						t.Errorf("step %d: it is staff: %t", i+1, isStaff)
					}
					if flaws := confdir.Flaws(c, nil, 0); strings.Contains(fmt.Sprint(flaws), "was the channel of a status page") != s.isReported {
						t.Errorf("step %d: flaws: %v", i+1, flaws)
					}
				}
			})
		})
	}
}

// putInForce publishes a folder, and returns the first configuration that is merged of it and another source. The node gets that, too.
func (b *bench) putInForce(files fstest.MapFS, other events.Contribution) events.Catalog {
	b.t.Helper()
	snapshot, problems := confdir.Read(files, confdir.Defaults{Interval: time.Minute, Timeout: time.Second})
	if len(problems) > 0 {
		b.t.Fatal(problems)
	}
	b.read(snapshot, nil)
	synctest.Wait()
	c := events.Merge([]events.Contribution{b.has["tokyo"], other})
	b.catalogs <- c
	synctest.Wait()
	return c
}
