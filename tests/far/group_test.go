//go:build far

package far

import (
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// colleague is notified of outages that nobody acknowledges.
const colleague = "bob@example.com"

// All 15 hosts of one group fail, and later two of another. Each is checked once a minute.
func TestGroupFails(t *testing.T) {
	api := hostNames(0, 15)
	web := hostNames(15, 30)
	c := startGroups(t, map[string][]string{"api": api, "web": web})

	began := c.fail(api...)
	c.awaitMails(t, began, onCall, "DOWN", api...)
	mails := c.mailsTo(onCall)
	for _, m := range mails {
		t.Logf("after %.1f s: %s", m.Taken.Sub(began).Seconds(), m.Subject)
	}
	last := mails[len(mails)-1]
	if len(mails) > 3 || !strings.Contains(last.Text, "all 15 hosts of @api") {
		t.Errorf("%d mails, want three at most, and the extent in the last one:\n%s", len(mails), last.Text)
	}
	link := regexp.MustCompile(`http://\S+/ack/\S+`).FindString(last.Text)
	if code, page := rig.Submit(link, "all=1", ""); code != http.StatusOK {
		t.Fatalf("the press on %q has status %d:\n%s", link, code, page)
	}

	began = c.fail(web[:2]...)
	rig.Until(t, "the overview says that the other hosts answer", func() bool {
		_, page := c.farthest().Get("/")
		return strings.Contains(page, "the other 13 answered")
	})
	c.awaitMails(t, began, colleague, "DOWN", web[:2]...) // The earlier outages would have escalated before these.
	for _, m := range c.mailsTo(colleague) {
		if slices.ContainsFunc(hostsIn(m), func(host string) bool { return slices.Contains(api, host) }) {
			t.Errorf("an acknowledged outage has escalated: %s", m.Subject)
		}
	}
}

// startGroups returns three nodes far apart that check only these groups.
func startGroups(t *testing.T, groups map[string][]string) *cluster {
	c := &cluster{hosts: startHosts(t), post: rig.NewPost(t, 1)}
	files := map[string]string{"alert.d/" + onCall: "", "alert.d/" + colleague: "after: 1m\noperator: false\n"}
	for name, hosts := range groups {
		files["groups.d/"+name+"/hosts"] = strings.Join(hosts, "\n")
		files["groups.d/"+name+"/health"] = "url: " + c.url + "/{{host}}\ninterval: 1m\n"
	}
	c.nodes = rig.NewNodes(t, 3, files, "DMONITOR_SMTP_URL="+c.post.URL(0), "DMONITOR_MAIL_FROM=dmonitor@example.com")
	rig.Write(t, filepath.Join(c.nodes[0].Etc(), "cluster.yaml"), "url: http://"+c.farthest().Addr+":8080\n")
	c.lines = rig.NewLines(t, c.nodes)
	c.lines.Apart(rig.FarLoss)
	for _, n := range c.nodes {
		n.Use(program(t))
		n.LogFile = filepath.Join(rig.Root(t), ".cache", "far", t.Name(), n.Name+".log")
		n.Start()
	}
	for _, n := range c.nodes {
		awaitReady(t, n)
	}
	rig.Until(t, "every node has its copies", func() bool {
		out, _ := c.farthest().Run("status")
		return strings.Contains(out, "1 node may fail")
	})
	return c
}

func (c *cluster) mailsTo(to string) []rig.Letter {
	return slices.DeleteFunc(c.post.Letters(), func(l rig.Letter) bool { return !slices.Contains(l.To, to) })
}
