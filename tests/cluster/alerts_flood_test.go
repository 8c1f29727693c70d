//go:build cluster

package cluster

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// A flood is accepted at once and committed at its pace. So a check that fails afterwards is mailed to the same recipient before most of it.
func TestCheckOvertakesAFloodOfAlerts(t *testing.T) {
	t.Parallel()
	const key, flood = "prometheus-0123456789", 1900
	post, down := rig.NewPost(t, 1), filepath.Join(t.TempDir(), "down")
	nodes := rig.NewNodes(t, 3, map[string]string{"hosts.d/www/planted": "interval: 1s\nrecipients: ops@example.com\n"},
		"DMONITOR_SMTP_URL="+post.URL(0), "DMONITOR_MAIL_FROM=dmonitor@example.com")
	write := func(file, text string, mode os.FileMode) {
		rig.Write(t, file, text)
		if err := os.Chmod(file, mode); err != nil {
			t.Fatal(err)
		}
	}
	write(filepath.Join(nodes[0].Etc(), "inbound.d/prometheus"), "recipients: ops@example.com\nkey: "+key, 0o600)
	for _, n := range nodes {
		write(filepath.Join(n.Etc(), "plugins/check_planted"), fmt.Sprintf("#!/bin/sh\nif [ -e %q ]; then echo FAIL; else echo OK; fi\n", down), 0o755)
		n.Start()
	}
	send := func(from, to int) {
		var all []string
		for i := from; i < to; i++ {
			all = append(all, fmt.Sprintf(`{"status":"firing","labels":{"alertname":"DiskFull","instance":"db%d:9100"}}`, i))
		}
		rig.Until(t, "the alerts are accepted", func() bool {
			res, err := http.Post("http://"+nodes[0].Addr+":8080/alerts/"+key, "application/json", strings.NewReader(`{"version":"4","alerts":[`+strings.Join(all, ",")+"]}"))
			return err == nil && res.Body.Close() == nil && res.StatusCode == http.StatusOK
		})
	}
	send(0, 1)
	rig.Until(t, "the first mail", func() bool { return len(post.Letters()) > 0 })
	outages := rig.Subscribe(t, nodes[0].Addr+":4222", "dmonitor.outages.>")
	deliveries := rig.Subscribe(t, nodes[0].Addr+":4222", "dmonitor.deliveries.>")
	began := time.Now()
	send(1, 1+flood)
	rig.Until(t, "the flood is under way", func() bool { return outages.Count() >= 300 })
	rig.Write(t, down, "")
	var event, sent rig.TextEvent
	var committed, delivered int
	rig.Until(t, "the check's mail is sent", func() bool {
		event, committed = ofCheck(outages)
		sent, delivered = ofCheck(deliveries)
		return committed >= 0 && delivered >= 0
	})
	t.Logf("%d alerts were committed and %d sent before the check, whose mail took %v", committed, delivered, sent.At.Sub(event.At))
	// A slow machine commits fewer, never more. An arbiter that takes over has its own share at once.
	seconds := int(time.Since(began)/time.Second) + 1
	if n, most := outages.Count(), len(nodes)*alert.AtOnce+seconds*alert.PerSecond; n > most {
		t.Errorf("%d events within %d s; want at most %d", n, seconds, most)
	}
	if delivered > flood/2 {
		t.Errorf("the check's mail came after those of %d alerts", delivered)
	}
}

// ofCheck returns the first message about the check, and how many came before it; -1 if there is none.
func ofCheck(c *rig.TextClient) (rig.TextEvent, int) {
	for i, e := range c.Events() {
		if e.Body.Test == "planted" {
			return e, i
		}
	}
	return rig.TextEvent{}, -1
}
