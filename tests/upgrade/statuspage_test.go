//go:build upgrade

package upgrade

import (
	"encoding/xml"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// A node of today has the files of a status page. Nodes of both versions serve it, and its recipient gets each update once.
func TestStatusPageNextToTheLastRelease(t *testing.T) {
	t.Parallel()
	const name, news = "web.example", "news@example.com"
	s, old, today := mixed(t, name)
	rig.Write(t, filepath.Join(today.Etc(), "alert.d/late@example.com"), "operator: false\n")
	rig.Write(t, filepath.Join(today.Etc(), "status.d/shop/page"), "after: 0s\ncomponents: {Web: "+name+"}\nrecipients: "+news+"\n")
	bothShow := func(text string) {
		t.Helper()
		shows(t, old, text)
		shows(t, today, text)
	}
	bothShow("All services are operational")
	if out, _ := old.Run("whom", name+"/tcp"); !strings.Contains(out, "late@example.com") {
		t.Errorf("the old node doesn't use the configuration that has the page:\n%s", out)
	}
	s.down(name, 1)
	bothShow("Problem with Web")
	if out, code := today.Run("incident", "open", "shop", "Slow search"); code != 0 {
		t.Fatal(out)
	}
	bothShow("Slow search")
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

// feed returns the ids of the entries in a node's feed. Those of incidents come with their dates.
func feed(t *testing.T, n *rig.Node) (all []string) {
	t.Helper()
	var f struct {
		Entries []struct {
			ID        string `xml:"id"`
			Title     string `xml:"title"`
			Published string `xml:"published"`
		} `xml:"entry"`
	}
	if code, body := rig.Get("http://"+n.Addr+":8080/status/shop/feed.atom", ""); code == http.StatusOK {
		must(t, xml.Unmarshal([]byte(body), &f))
	}
	for _, e := range f.Entries {
		if strings.Contains(e.Title, "disks") { // The release dated it two weeks before it was announced.
			e.Published = ""
		}
		all = append(all, e.ID+" "+e.Published)
	}
	slices.Sort(all)
	return all
}

// A page of format 3, which didn't store what it had said, has past incidents, an open one and maintenance. After the upgrade its feed is the
// same, and nobody is mailed again. Then an edit no longer takes the open incident away.
func TestStatusPageKeepsItsPast(t *testing.T) {
	t.Parallel()
	const name, news = "web.example", "news@example.com"
	c := quick(t, format3)
	c.keyed = true
	s := c.start(t, name)
	first := s.nodes[0]
	page := func(pattern string) {
		write(t, first, "status.d/shop/page", "after: 0s\ncomponents: {Web: "+pattern+"}\nrecipients: "+news+"\n", 0o644)
	}
	mails := func(n int) []rig.Letter {
		var all []rig.Letter
		rig.Until(t, fmt.Sprint(n, " mails to customers"), func() bool {
			all = slices.DeleteFunc(s.post.Letters(), func(l rig.Letter) bool { return !slices.Contains(l.To, news) })
			return len(all) >= n
		})
		return all
	}
	page(name)
	shows(t, first, "All services are operational")
	s.mustRun("silence", name, "--for", "1h", "--because", "public: New disks")
	shows(t, first, "Maintenance in progress")
	s.mustRun("incident", "open", "shop", "Slow search") // By its mail, the maintenance is stored.
	mails(1)
	s.mustRun("unsilence", name)
	shows(t, first, "We are working on an incident")
	s.mustRun("silence", name, "--from", time.Now().UTC().Add(48*time.Hour).Format("2006-01-02 15:04 UTC"), "--for", "1h", "--because", "public: More disks")
	s.down(name, 1)
	mails(2)
	s.up(name, 1)
	mails(3)
	s.down(name, 2)
	mails(4)
	var before []string
	rig.Until(t, "the feed has all of that", func() bool { before = feed(t, first); return len(before) == 6 })

	s.upgradeAll()
	for i, n := range s.nodes {
		shows(t, n, "Problem with Web")
		if now := feed(t, n); !slices.Equal(now, before) {
			t.Errorf("the feed of node %d:\n%q\nbefore:\n%q", i+1, now, before)
		}
	}
	// A node shows the page before it can store the first record. An edit until then is like one before the upgrade.
	_, js := s.connect(0)
	rig.Until(t, "the page has its first record", func() bool {
		records, err := js.Stream(t.Context(), events.StreamRecords)
		if err == nil {
			_, err = records.GetLastMsgForSubject(t.Context(), events.RecordSubject("page", "shop"))
		}
		return err == nil
	})
	page("other.example")
	var subjects []string
	for _, l := range mails(6)[4:] {
		subjects = append(subjects, l.Subject)
	}
	slices.Sort(subjects)
	if want := []string{"[shop] Closed: Problem with Web", "[shop] Maintenance cancelled: More disks"}; !slices.Equal(subjects, want) {
		t.Errorf("mails after the upgrade: %q, want %q", subjects, want)
	}
	now := feed(t, first)
	if lost := slices.DeleteFunc(before, func(entry string) bool { return slices.Contains(now, entry) }); len(lost) > 0 {
		t.Errorf("the edit has taken %q from the feed", lost)
	}
}
