//go:build upgrade

package upgrade

import (
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// Only one node is of today's version, and has a status page. Nodes of the last release accept its configuration, and may send the updates.
func TestStatusPageNextToTheLastRelease(t *testing.T) {
	t.Parallel()
	const name, news = "web.example", "news@example.com"
	c := quick(t, format2)
	c.keyed = true
	s := c.start(t, name)
	s.replace(1, "")
	old, today := s.nodes[0], s.nodes[1]
	rig.Write(t, filepath.Join(today.Etc(), "alert.d/late@example.com"), "operator: false\n")
	rig.Write(t, filepath.Join(today.Etc(), "status.d/shop/page"), "after: 0s\ncomponents: {Web: "+name+"}\nrecipients: "+news+"\n")
	shows := func(text string) {
		t.Helper()
		rig.Until(t, "the page has "+text, func() bool {
			code, body := rig.Get("http://"+today.Addr+":8080/status/shop/", "")
			return code == http.StatusOK && strings.Contains(body, text)
		})
	}
	shows("All services are operational")
	if out, _ := old.Run("whom", name+"/tcp"); !strings.Contains(out, "late@example.com") {
		t.Errorf("the old node doesn't use the configuration that has the page:\n%s", out)
	}
	s.down(name, 1)
	shows("Problem with Web")
	if out, code := today.Run("incident", "open", "shop", "Slow search"); code != 0 {
		t.Fatal(out)
	}
	shows("Slow search")
	s.up(name, 1)
	mails := func() []rig.Letter {
		return slices.DeleteFunc(s.post.Letters(), func(l rig.Letter) bool { return !slices.Contains(l.To, news) })
	}
	rig.Until(t, "three updates", func() bool { return len(mails()) >= 3 })
	s.finished(1)
	if len(mails()) != 3 || s.mails(name, events.Opened, "late@example.com") != 1 {
		t.Errorf("mails: %+v", s.post.Letters())
	}
}
