//go:build cluster

package cluster

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// Two of five nodes accept an alert and its resolve, and people hear of each once. When the majority is back, both are committed, and nobody
// is notified again.
func TestTwoOfFiveNotifyOfAnAlert(t *testing.T) {
	t.Parallel()
	const key = "script-0123456789"
	post := rig.NewPost(t, 1)
	nodes := rig.NewNodes(t, 5, nil, "DMONITOR_SMTP_URL="+post.URL(0), "DMONITOR_MAIL_FROM=dmonitor@example.com")
	file := filepath.Join(nodes[0].Etc(), "inbound.d", "script")
	rig.Write(t, file, "recipients: ann@example.com\nkey: "+key)
	if err := os.Chmod(file, 0o600); err != nil {
		t.Fatal(err)
	}
	send := func(n *rig.Node, title, status string) {
		t.Helper()
		body := `{"id":"` + title + `","host":"db1","title":"` + title + `","status":"` + status + `"}`
		rig.Until(t, title+" is accepted", func() bool {
			res, err := http.Post("http://"+n.Addr+":8080/alerts/"+key, "application/json", strings.NewReader(body))
			return err == nil && res.Body.Close() == nil && res.StatusCode == http.StatusOK
		})
	}
	mails := func(subject string) int {
		return len(slices.DeleteFunc(post.Letters(), func(l rig.Letter) bool { return !strings.Contains(l.Subject, subject) }))
	}
	await := func(subject string) {
		t.Helper()
		rig.Until(t, "the mail "+subject, func() bool { return mails(subject) > 0 })
	}
	for _, n := range nodes {
		n.Start()
	}
	send(nodes[0], "First", "firing")
	await("DOWN First")
	send(nodes[1], "First", "resolved")
	await("UP First")

	for _, n := range nodes[2:] {
		n.Kill()
	}
	send(nodes[0], "Full", "firing")
	send(nodes[1], "Full", "firing")
	await("DOWN Full")
	rig.Until(t, "status shows the problem", func() bool {
		out, _ := nodes[0].Run("status")
		return strings.Contains(out, "ALERTS") && strings.Contains(out, "accepted alerts can't be stored")
	})
	send(nodes[1], "Full", "resolved")
	await("UP Full")

	for _, n := range nodes[2:] {
		n.Start()
	}
	rig.Until(t, "both events are committed", func() bool {
		out, _ := nodes[0].Run("outages", "--json")
		return strings.Count(out, "resolved by script") == 2
	})
	send(nodes[0], "Last", "firing")
	await("DOWN Last")
	if down, up := mails("DOWN Full"), mails("UP Full"); down != 1 || up != 1 {
		t.Errorf("%d times DOWN and %d times UP", down, up)
	}
}
