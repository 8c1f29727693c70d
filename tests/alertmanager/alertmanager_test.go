//go:build alertmanager

package alertmanager

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// Alertmanager sends and repeats everything to three nodes, of which the one with the files dies. Each alert is one DOWN and one UP, and
// an acknowledgement doesn't hide the next alert of the host.
func TestReceivers(t *testing.T) {
	w := newWorld(t)
	began, left := time.Now(), w.nodes[1]
	w.report("DiskFull", began, began.Add(time.Hour))
	w.await("DOWN", "DiskFull")
	for _, via := range senders {
		if l := w.mails(via, "DOWN", "DiskFull")[0]; !strings.Contains(l.Text, "about DiskFull") || !strings.Contains(l.Subject+l.Text, "reported by "+via) {
			t.Errorf("the mail through %s lacks the description or the sender:\n%s", via, l.Text)
		}
		if out, errs, code := left.RunAll("ack", via+".test"); code != 0 {
			t.Fatalf("ack: %s%s", out, errs)
		}
	}
	if log := w.log.String(); strings.Contains(log, "level=error") || strings.Contains(log, "status code 4") {
		t.Errorf("Alertmanager has logged an error")
	}

	w.nodes[0].Kill()
	w.report("HighLoad", began, began.Add(time.Hour))
	w.await("DOWN", "HighLoad")
	for _, name := range []string{"DiskFull", "HighLoad"} {
		w.report(name, began, time.Now())
		w.await("UP", name)
	}

	// The printed command works. Its mail also shows that the mailers have caught up.
	script := strings.NewReplacer(w.nodes[0].Addr+":", left.Addr+":").Replace(regexp.MustCompile(`  curl .*\n.*`).FindString(w.paste))
	if out, err := exec.Command("sh", "-c", script).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", script, err, out)
	}
	rig.Until(t, "the mail about curl's alert", func() bool {
		all := w.post.Letters()
		return strings.HasPrefix(all[len(all)-1].Subject, "DOWN A test on www.example.com")
	})
	for _, via := range senders {
		for _, name := range []string{"DiskFull", "HighLoad"} {
			if down, up := len(w.mails(via, "DOWN", name)), len(w.mails(via, "UP", name)); down != 1 || up != 1 {
				t.Errorf("%s through %s: %d DOWN and %d UP", name, via, down, up)
			}
		}
	}
	if log := w.log.String(); strings.Contains(log, "status code 4") {
		t.Errorf("a node has refused a request for good")
	}
	if out, _ := left.Run("inbound"); strings.Count(out, " at node-") < len(senders) {
		t.Errorf("not every sender has a last report:\n%s", out)
	}
}
