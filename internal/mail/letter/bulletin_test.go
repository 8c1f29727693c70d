package letter

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// digest is the bulletin in testdata.
var digest = events.Bulletin{
	Key: "digest-1", Kind: events.BulletinDigest, Title: "Warnings: 12 new, 1 continues, 1 down for one node only", Time: decided,
	Text: `Nobody has to get up for these, but somebody should look at them.

New warnings:

  The same https warning on 12 hosts: certificate expires in 13 days
      www1, www2, www3, www4, www5 and 7 more; since Sat Feb 28

Other warnings that continue:

  db1/disk  /var 93%
      since Wed Feb 18

Down for one node only, which is no outage:

  gw/ping  since Feb 28 01:30, until Feb 28 03:00
      osaka-1 reports DOWN  no answer within 10 s
      tokyo-1 reports UP  OK 12 ms
`,
}

func bulletinNotice(b events.Bulletin) events.Notice {
	to := "ops@example.com"
	return events.Notice{ID: events.BulletinNoticeID(b.Key, to), Recipient: to, Created: b.Time, Bulletin: &b}
}

func goldenBulletins() map[string]func() (events.Notice, Options) {
	of := func(b events.Bulletin, d Detail) func() (events.Notice, Options) {
		return func() (events.Notice, Options) {
			return bulletinNotice(b), Options{From: "dmonitor@example.com", Now: decided, Detail: d}
		}
	}
	return map[string]func() (events.Notice, Options){"bulletin-digest": of(digest, Full), "bulletin-bare": of(digest, Bare)}
}

// TestBulletinPromises: no bulletin breaks a header, the encoding or the length of a line, and a long title is complete in the text.
func TestBulletinPromises(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		b := events.Bulletin{Key: nasty(t, "key"), Kind: events.BulletinKind(nasty(t, "kind")), Title: nasty(t, "title"), Text: nasty(t, "text")}
		checkAny(t, Write(bulletinNotice(b), Options{From: nasty(t, "from"), Now: decided}))
	})
	long := digest
	long.Title = strings.Repeat("long title ", 15) + "end"
	if l := Write(bulletinNotice(long), Options{}); !strings.Contains(strings.Join(strings.Fields(l.Text), " "), long.Title) {
		t.Errorf("the text lacks the title:\n%s", l.Text)
	}
}

func TestALongSubjectEndsAfterAWord(t *testing.T) {
	t.Parallel()
	const swap = "carol is on call (backup) from Thu 31 Dec 08:13 to Sat 2 Jan 00:00"
	for title, want := range map[string]string{
		swap + " (Europe/Berlin)":      swap + " ...",
		swap + " (Europe/Rome)":        swap + " (Europe/Rome)",
		swap + " ninechars and more":   swap + " ninechars ...",
		swap + " ten--chars and more":  swap + " ...",
		"a " + strings.Repeat("障", 30): "a " + strings.Repeat("障", 24) + " ...",
	} {
		news := events.Bulletin{Key: "swap-1", Kind: events.BulletinTurn, Title: title, Text: title + ".\n", Time: decided}
		l := Write(bulletinNotice(news), Options{})
		if l.Subject != want || !strings.HasPrefix(l.Text, title+".\n") {
			t.Errorf("subject %q, want %q, and the sentence once:\n%s", l.Subject, want, l.Text)
		}
	}
}
