//go:build cluster

package cluster

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// A script never resolves its alerts. Their mails say so, and whoever gets them closes them through the link: one, or all that are left.
func TestAlertsAreClosedThroughTheLink(t *testing.T) {
	t.Parallel()
	const key = "backup-0123456789abcdef"
	post := rig.NewPost(t, 1)
	nodes := rig.NewNodes(t, 3, map[string]string{"alert.d/ops@example.com": ""}, "DMONITOR_SMTP_URL="+post.URL(0), "DMONITOR_MAIL_FROM=dmonitor@example.com")
	page, sender := "http://"+nodes[0].Addr+":8080", filepath.Join(nodes[0].Etc(), "inbound.d/backup")
	rig.Write(t, filepath.Join(nodes[0].Etc(), "cluster.yaml"), "url: "+page+"\n")
	rig.Write(t, sender, "key: "+key)
	must(t, os.Chmod(sender, 0o600))
	for _, n := range nodes {
		n.Start()
	}
	rig.Until(t, "all nodes are ready", func() bool { return allReady(nodes) }) // A mailer that is starting may not know of the first mail.
	send := func(address, kind, body string) (int, string) {
		res, err := http.Post(address, kind, strings.NewReader(body))
		if err != nil {
			return 0, err.Error()
		}
		defer res.Body.Close()
		text, _ := io.ReadAll(res.Body)
		return res.StatusCode, string(text)
	}
	fire := func(i int) {
		rig.Until(t, "the alert is accepted", func() bool {
			code, _ := send(page+"/alerts/"+key, "application/json", fmt.Sprintf(`{"id":"job%d","host":"db","title":"Job %[1]d failed"}`, i))
			return code/100 == 2
		})
	}
	linkIn := func(words string) (link string) {
		rig.Until(t, "a mail says "+words, func() bool {
			for _, l := range post.Letters() {
				if strings.Contains(strings.Join(strings.Fields(l.Text), " "), words) {
					link = regexp.MustCompile(`http://\S+/ack/\S+`).FindString(l.Text)
				}
			}
			return link != ""
		})
		return strings.Replace(link, "/ack/", "/ack/close/", 1)
	}
	closes := func(link, outage string, code int, want string) string {
		t.Helper()
		got, text := send(link, "application/x-www-form-urlencoded", url.Values{"outage": {outage}}.Encode())
		if got != code || !strings.Contains(text, want) {
			t.Fatalf("got %d, want %d and %q:\n%s", got, code, want, text)
		}
		return text
	}

	fire(0)
	first := linkIn("This alert may never end by itself")
	for i := 1; i < 4; i++ {
		fire(i)
	}
	all := linkIn("3 of these alerts may never end by themselves") // They share a mail only while the first one is open.
	closes(first, "", http.StatusOK, "Closed the alert")
	awaitLeft := func(n int) {
		rig.Until(t, fmt.Sprint(n, " are left"), func() bool {
			_, text := send(all, "application/x-www-form-urlencoded", "outage=none")
			return strings.Contains(text, fmt.Sprintf("Close all %d alerts", n))
		})
	}
	awaitLeft(3)
	listed := closes(all, "0123456789abcdef", http.StatusGone, "Close all 3 alerts")
	closes(all, regexp.MustCompile(`name="outage" value="(\w+)"`).FindStringSubmatch(listed)[1], http.StatusOK, "Closed the alert")
	awaitLeft(2)
	closes(all, "", http.StatusOK, "Closed 2 alerts")
	rig.Until(t, "all are closed in her name", func() bool {
		out, _ := nodes[1].Run("outages", "--json")
		return strings.Count(out, "closed by ops@example.com") >= 4
	})

	fire(0) // The old link is not for the new outage.
	rig.Until(t, "it is open again", func() bool { out, _ := nodes[0].Run("status"); return strings.Contains(out, "Job 0 failed") })
	closes(first, "", http.StatusGone, "Nothing was closed")
}
