// Package alerts measures alerts from other tools on three real nodes: from a request to its mail, and how fast a burst is accepted.
//
// One iteration is one alert. Run with -benchtime 100x for a hundred of them.
package alerts

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

const (
	burst       = 1000
	connections = 50
	recipients  = 200 // Notifications to one recipient would wait for each other, so each host has its own.
	goalBurst   = time.Second
	goalMail    = 50 * time.Millisecond
)

func TestMain(m *testing.M) { rig.Main(m) }

var client = http.Client{Timeout: time.Minute, Transport: &http.Transport{MaxIdleConnsPerHost: connections}}

func keyOf(sender string) string { return sender + "-0123456789" }

func post(n *rig.Node, sender, body string) error {
	res, err := client.Post("http://"+n.Addr+":8080/alerts/"+keyOf(sender), "application/json", strings.NewReader(body))
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if text, _ := io.ReadAll(res.Body); res.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", res.Status, text)
	}
	return nil
}

func group(from, to int) string {
	var all []string
	for i := from; i < to; i++ {
		all = append(all, fmt.Sprintf(`{"status":"firing","labels":{"alertname":"DiskFull","instance":"db%d.test:9100","job":"node","severity":"critical"},`+
			`"annotations":{"summary":"The disk is full","description":"95 %% of /var are used."},"generatorURL":"http://prometheus.test/graph"}`, i))
	}
	return `{"version":"4","status":"firing","alerts":[` + strings.Join(all, ",") + "]}"
}

func start(b *testing.B) ([]*rig.Node, *rig.Post) {
	mail := rig.NewPost(b, 1)
	files := map[string]string{}
	for i := range recipients {
		files[fmt.Sprintf("alert.d/h%d@example.com", i)] = fmt.Sprintf("hosts: h%d.test", i)
	}
	nodes := rig.NewNodes(b, 3, files, "DMONITOR_SMTP_URL="+mail.URL(0), "DMONITOR_MAIL_FROM=dmonitor@example.com")
	for sender, text := range map[string]string{"single": "", "group": "recipients: group@example.com", "many": "recipients: many@example.com"} {
		file := filepath.Join(nodes[0].Etc(), "inbound.d", sender)
		rig.Write(b, file, "key: "+keyOf(sender)+"\n"+text)
		if err := os.Chmod(file, 0o600); err != nil {
			b.Fatal(err)
		}
	}
	for _, n := range nodes {
		n.Start()
	}
	for _, n := range nodes {
		rig.Until(b, "the node accepts an alert", func() bool { return post(n, "group", `{"id":"first","title":"first"}`) == nil })
	}
	rig.Until(b, "the first mail", func() bool { return len(mail.Letters()) > 0 })
	return nodes, mail
}

// untilMail returns how long an alert takes from its request until the mail server has its mail.
func untilMail(b *testing.B, n *rig.Node, mail *rig.Post, host string, i int) (took time.Duration) {
	began := time.Now()
	if err := post(n, "single", fmt.Sprintf(`{"host":%q,"title":"Slow (%d)"}`, host, i)); err != nil {
		b.Fatal(err)
	}
	rig.Until(b, "the mail about "+host, func() bool {
		return slices.ContainsFunc(mail.Letters(), func(l rig.Letter) bool {
			took = l.Taken.Sub(began)
			return strings.Contains(l.Subject, fmt.Sprintf("Slow (%d)", i))
		})
	})
	return took
}

// accepting returns how long a node takes to accept a burst, in requests with so many alerts each.
func accepting(b *testing.B, n *rig.Node, sender string, each int) time.Duration {
	bodies := make(chan string, burst)
	for i := 0; i < burst; i += each {
		bodies <- group(i, i+each)
	}
	close(bodies)
	var all sync.WaitGroup
	began := time.Now()
	for range connections {
		all.Go(func() {
			for body := range bodies {
				if err := post(n, sender, body); err != nil {
					b.Error(err)
				}
			}
		})
	}
	all.Wait()
	return time.Since(began)
}

func BenchmarkAlerts(b *testing.B) {
	nodes, mail := start(b)
	var took []time.Duration
	for i := 0; b.Loop(); i++ {
		took = append(took, untilMail(b, nodes[i%3], mail, fmt.Sprintf("h%d.test", i%recipients), i))
	}
	slices.Sort(took)
	outages := rig.Subscribe(b, nodes[0].Addr+":4222", "dmonitor.outages.>")
	inOne := accepting(b, nodes[1], "group", burst)
	rig.Until(b, "the burst is committed", func() bool { return len(outages.Events()) >= burst })
	pids := []int{nodes[0].PID(), nodes[1].PID(), nodes[2].PID()}
	before := rig.CPU(b, pids...)
	inMany := accepting(b, nodes[2], "many", 1)
	work := rig.CPU(b, pids...) - before
	b.ReportMetric(took[len(took)/2].Seconds()*1000, "ms-to-mail")
	b.ReportMetric(inOne.Seconds(), "s-per-burst")
	fmt.Printf("from the request to the mail: %v in the median, %v at most in %d alerts; the goal is %v\n", took[len(took)/2], took[len(took)-1], len(took), goalMail)
	fmt.Printf("%d alerts are accepted in %v as one request, and in %v as one request each; the goal is %v\n", burst, inOne, inMany, goalBurst)
	fmt.Printf("meanwhile, the three nodes used %v of processor time for those requests and all else\n", work)
}
