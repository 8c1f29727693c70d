package digest

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// story is one recipient, with the record and the logs that mailers share.
type story struct {
	View
	t      *testing.T
	record events.Digest
	latest map[events.Check]string
	log    Log
	fates  map[string]Fate
}

// newStory begins on a Tuesday at 06:00.
func newStory(t *testing.T, mode events.WarningMode) *story {
	s := &story{t: t, latest: map[events.Check]string{}, fates: map[string]Fate{}}
	s.View = View{
		Mode: mode, Zone: time.UTC, Collect: 20 * time.Second, Again: 15 * time.Second, Now: time.Date(2026, 11, 3, 6, 0, 0, 0, time.UTC),
		Latest: func() map[events.Check]string { return s.latest }, Findings: make([]Finding, 0, 10),
	}
	return s
}

// warn begins a warning, under a silence if that lasts for some time.
func (s *story) warn(host string, silence time.Duration) *Finding {
	f := Finding{
		Kind: events.FindingWarning, Host: host + ".test", Test: "disk", Since: s.Now, Noted: s.Now, Output: host + " is full",
	}
	if silence > 0 {
		f.CoveredUntil, f.BeganCovered = s.Now.Add(silence), true
	}
	s.Findings = append(s.Findings, f)
	return &s.Findings[len(s.Findings)-1]
}

func (s *story) pass(d time.Duration) {
	s.Now = s.Now.Add(d)
	for i := range s.Findings {
		if f := &s.Findings[i]; !f.CoveredUntil.After(s.Now) {
			f.CoveredUntil = time.Time{}
		}
	}
}

// store passes a record through the bus's encoding.
func (s *story) store(d events.Digest) {
	s.t.Helper()
	d.Recipient = "pagerduty/ops"
	data, err := events.Encode(&d)
	if err == nil {
		s.record, err = events.Decode[events.Digest](d.Subject(), data)
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

var named = regexp.MustCompile(`(\w+)\.test/disk`)

// reads lets time pass, and compares the hosts in the bulletin that is due then. Asking again must bring nothing.
func (s *story) reads(after time.Duration, want string) {
	s.t.Helper()
	s.pass(after)
	var got []string
	if d, due, _ := s.Next(s.record); due {
		s.store(d)
		b, ok := s.Bulletin(s.record)
		if !ok || s.fates[b.Key] == Sent || !b.Time.Equal(s.Now) {
			s.t.Errorf("the bulletin is empty, old, or has a used key: %+v", b)
		}
		s.fates[b.Key] = Sent
		news, _, _ := strings.Cut(b.Text, "that continue")
		for _, m := range named.FindAllStringSubmatch(news, -1) {
			got = append(got, m[1])
		}
	}
	if strings.Join(got, " ") != want {
		s.t.Errorf("at %v the news are %q, want %q", s.Now, got, want)
	}
	if _, due, _ := s.Next(s.record); due {
		s.t.Errorf("at %v another bulletin is due", s.Now)
	}
}

func TestSuppressedWarningComesLater(t *testing.T) {
	t.Parallel()
	s := newStory(t, events.WarningsNow)
	s.warn("db", 72*time.Hour)
	s.reads(time.Minute, "")
	s.warn("www", 0)
	s.reads(time.Minute, "www") // The record is past db now.
	s.warn("mail", 0)
	s.reads(time.Minute, "")
	s.reads(Pause, "mail")
	s.reads(72*time.Hour, "db")
	s.reads(time.Hour, "")
}

func TestSilenceIsRemoved(t *testing.T) {
	t.Parallel()
	s := newStory(t, events.WarningsNow)
	db := s.warn("db", time.Hour)
	s.warn("www", 0)
	s.reads(time.Minute, "www")
	db.CoveredUntil = s.Now.Add(time.Second)
	if _, _, next := s.Next(s.record); !next.Equal(db.CoveredUntil) {
		t.Errorf("asks again at %v, want the end of the silence", next)
	}
	s.reads(time.Second, "db") // It has waited enough, so there is no pause.
}

func TestSuppressedWarningMustStillHold(t *testing.T) {
	t.Parallel()
	s := newStory(t, events.WarningsNow)
	repaired, ended := s.warn("db", time.Hour), s.warn("old", time.Hour)
	s.latest[repaired.Check], ended.Ended = "", s.Now.Add(time.Minute)
	s.reads(time.Hour, "")
	s.warn("www", 0)
	s.reads(time.Minute, "www")
	s.latest[repaired.Check] = "db is full again"
	s.reads(time.Minute, "db")
	ended.Ended = time.Time{}
	s.reads(time.Minute, "old")
}

func TestSuppressedWarningInTheDigest(t *testing.T) {
	t.Parallel()
	s := newStory(t, events.WarningsDaily)
	s.warn("early", time.Hour)
	s.warn("noon", 6*time.Hour)
	s.warn("night", 21*time.Hour)
	s.reads(time.Hour, "")
	s.reads(time.Hour+time.Minute, "early")
	s.warn("next", 0)
	s.reads(4*time.Hour, "noon")
	s.reads(15*time.Hour, "")
	s.reads(5*time.Hour, "next night")
	s.reads(24*time.Hour, "")
}

// gets lets time pass, and compares what is queued for an incident manager then.
func (s *story) gets(after time.Duration, want string) (queued []events.Bulletin) {
	s.t.Helper()
	s.pass(after)
	fates := map[string]Fate{}
	for _, key := range Awaited(s.record) {
		fates[key] = s.fates[key]
	}
	p := s.Incidents(s.record, s.log.Of("PagerDuty/ops"), fates)
	if p.Changed {
		s.store(p.Record)
	}
	var got []string
	for _, b := range p.Bulletins {
		got, s.fates[b.Key] = append(got, b.Title), OnItsWay
	}
	if strings.Join(got, "; ") != want {
		s.t.Fatalf("at %v it gets %q, want %q", s.Now, got, want)
	}
	if len(s.record.Incidents) > 0 && len(got) > 0 && p.Next.IsZero() {
		s.t.Error("it doesn't ask what has become of the bulletins")
	}
	return p.Bulletins
}

func (s *story) deliver(o events.Outcome, all ...events.Bulletin) {
	for _, b := range all {
		d := events.Delivery{Bulletin: b.Key, Recipient: "pagerduty/ops", Outcome: o}
		s.log.Add(d)
		s.fates[b.Key] = FateOf(&d, false)
	}
}

func TestIncidentOfAWarning(t *testing.T) {
	t.Parallel()
	s := newStory(t, events.WarningsNow)
	db, www := s.warn("db", 0), s.warn("www", time.Hour)
	s.gets(time.Second, "")
	began := s.gets(time.Minute, "Warning: db.test/disk")
	db.Ended = s.Now
	s.gets(time.Minute, "") // The beginning is still on its way.
	s.deliver(events.Sent, began...)
	db.Unwanted = true
	ended := s.gets(time.Minute, "Warning: db.test/disk has ended")
	if b, e := began[0], ended[0]; b.Ends || !e.Ends || b.Incident == "" || e.Incident != b.Incident || e.Key == b.Key {
		t.Errorf("began with %+v, ended with %+v", b, e)
	}
	db.Ended, db.Unwanted = time.Time{}, false
	s.gets(time.Minute, "") // The end is still on its way.
	s.deliver(events.Sent, ended...)
	s.deliver(events.Failed, s.gets(time.Minute, "Warning: db.test/disk")...)
	s.gets(time.Minute, "")
	db.Ended = s.Now // It never got this beginning.
	s.deliver(events.Sent, s.gets(time.Hour, "Warning: www.test/disk")...)
	s.gets(time.Minute, "")

	s.log, s.fates, s.Mode = Log{}, map[string]Fate{}, events.WarningsOff // The logs forget, and the file changes.
	www.Down = true
	s.deliver(events.Sent, s.gets(100*24*time.Hour, "Warning: www.test/disk has ended")...)
	s.Mode = events.WarningsNow
	s.gets(time.Minute, "")
	www.Down, s.latest[www.Check] = false, ""
	s.gets(time.Minute, "")
	if len(s.record.Incidents) > 0 {
		t.Errorf("the record keeps %+v", s.record.Incidents)
	}
}

func TestIncidentAfterAMailerDied(t *testing.T) {
	t.Parallel()
	s := newStory(t, events.WarningsDaily)
	db := s.warn("db", 0)
	s.gets(3*time.Hour, "")
	s.Mode = events.WarningsNow
	first := s.gets(0, "Warning: db.test/disk")
	clear(s.fates) // It was recorded, but not queued.
	again := s.gets(time.Minute, "Warning: db.test/disk")
	if again[0] != first[0] {
		t.Errorf("first %+v, then %+v", first[0], again[0])
	}
	s.deliver(events.Sent, again...)
	s.record.Incidents = nil // An older mailer has replaced the record.
	s.gets(time.Minute, "")
	db.Ended = s.Now
	s.gets(time.Minute, "Warning: db.test/disk has ended")
}

// A beginning that the logs lack may have been sent by a mailer that couldn't record it, so its incident is ended.
func TestIncidentWithoutATrace(t *testing.T) {
	t.Parallel()
	s := newStory(t, events.WarningsNow)
	db := s.warn("db", 0)
	s.gets(time.Minute, "Warning: db.test/disk")
	clear(s.fates)
	db.Ended = s.Now
	s.deliver(events.Sent, s.gets(time.Minute, "Warning: db.test/disk has ended")...)
	s.gets(time.Minute, "")
	if len(s.record.Incidents) > 0 {
		t.Errorf("the record keeps %+v", s.record.Incidents)
	}
}

// Older mailers opened one incident for all that was new, under the key of the bulletin.
func TestIncidentOfAnOlderMailer(t *testing.T) {
	t.Parallel()
	s := newStory(t, events.WarningsNow)
	old := func() string {
		key := fmt.Sprintf("warnings-%d", s.Now.UnixMilli())
		s.deliver(events.Sent, events.Bulletin{Key: key}, events.Bulletin{Key: "report-2026-10"})
		s.pass(time.Hour)
		return key
	}
	over := old()
	db, www := s.warn("db", 0), s.warn("www", 0)
	both := old()
	s.warn("mail", 0)
	old()
	ended := s.gets(0, "Warnings have ended")
	s.deliver(events.Sent, ended...)
	db.Ended = s.Now
	s.gets(time.Minute, "")
	www.Ended = s.Now
	ended = append(ended, s.gets(time.Minute, "Warnings have ended")...)
	if ended[0].Incident != over || ended[1].Incident != both {
		t.Errorf("ended %+v, want %s and %s", ended, over, both)
	}
}

// TestClockThatWasAhead: a mailer has written the record next year. Warnings go on when its clock is set right.
func TestClockThatWasAhead(t *testing.T) {
	t.Parallel()
	const year = 365 * 24 * time.Hour
	for mode, wait := range map[events.WarningMode]time.Duration{events.WarningsNow: time.Minute, events.WarningsDaily: 3 * time.Hour} {
		s := newStory(t, mode)
		s.store(events.Digest{From: s.Now.Add(-time.Hour), Until: s.Now.Add(year), Written: s.Now.Add(year)})
		s.warn("db", 0)
		if b, ok := s.Bulletin(s.record); ok {
			t.Errorf("%s: next year's bulletin is sent again: %+v", mode, b)
		}
		s.reads(wait, "db")
	}
}

// officeHours are from 08:00 to 18:00 on Tuesday and Wednesday.
var officeHours = []events.Window{{Days: []string{"tue", "wed"}, At: "08:00", For: events.Millis(10 * time.Hour)}}

func TestWarningsWaitForTheirHours(t *testing.T) {
	t.Parallel()
	s := newStory(t, events.WarningsNow)
	s.Hours = officeHours
	s.warn("night", 0)
	s.warn("over", 0).Ended = s.Now.Add(time.Hour)
	if _, _, next := s.Next(s.record); !next.Equal(s.Now.Add(2 * time.Hour)) {
		t.Errorf("asks again at %v, want 08:00", next)
	}
	s.reads(2*time.Hour-time.Second, "")
	s.reads(time.Second, "night")
	s.pass(time.Hour)
	s.warn("day", 0)
	s.reads(time.Minute, "day")
	s.pass(9 * time.Hour)
	s.warn("evening", 0)
	s.reads(time.Hour, "")
	s.reads(13*time.Hour, "evening")

	s.Hours = []events.Window{{From: s.Now.Add(-2 * time.Hour), Until: s.Now.Add(-time.Hour)}} // They are over for good.
	s.warn("later", 0)
	s.reads(time.Hour, "later")
}

func TestIncidentsBeginInTheHoursAndEndAtAnyTime(t *testing.T) {
	t.Parallel()
	s := newStory(t, events.WarningsNow)
	s.Hours = officeHours
	db := s.warn("db", 0)
	s.gets(time.Hour, "")
	s.deliver(events.Sent, s.gets(time.Hour, "Warning: db.test/disk")...)
	s.pass(12 * time.Hour)
	db.Ended = s.Now
	s.gets(time.Minute, "Warning: db.test/disk has ended")
}

// A check that has an outage by the time of the digest isn't listed as down for one node only.
func TestOutageIsNotDownForOneNode(t *testing.T) {
	t.Parallel()
	s := newStory(t, events.WarningsDaily)
	s.warn("db", 0).Kind = events.FindingPartial
	www := s.warn("www", 0)
	www.Kind = events.FindingPartial
	www.Down = true
	s.reads(3*time.Hour, "db")
}

// What ended before the outage began is another story, and this digest is the only one that can tell it.
func TestEarlierPartialOutageStaysInTheDigest(t *testing.T) {
	t.Parallel()
	s := newStory(t, events.WarningsDaily)
	opened := s.Now.Add(90 * time.Minute)
	for host, ended := range map[string]time.Time{"earlier": opened.Add(-time.Hour), "became": opened.Add(-time.Second)} {
		f := s.warn(host, 0)
		f.Kind = events.FindingPartial
		f.Ended = ended
		f.Down = true
		f.DownSince = opened
	}
	s.reads(3*time.Hour, "earlier")
}

// A check that fails again and again is a warning, although its latest results are OK. Its outages don't end its incident.
func TestFlakyCheck(t *testing.T) {
	t.Parallel()
	flaky := func(s *story) *Finding {
		f := s.warn("shop", time.Hour)
		f.Kind = events.FindingFlaky
		s.latest[f.Check] = ""
		return f
	}
	for _, mode := range []events.WarningMode{events.WarningsNow, events.WarningsDaily} {
		s := newStory(t, mode)
		flaky(s)
		s.reads(time.Minute, "")
		s.reads(2*time.Hour, "shop")
	}
	s := newStory(t, events.WarningsNow)
	shop := flaky(s)
	s.deliver(events.Sent, s.gets(time.Hour, "Warning: shop.test/disk")...)
	shop.Down = true
	s.gets(time.Minute, "")
	shop.Ended = s.Now
	s.gets(time.Minute, "Warning: shop.test/disk has ended")
}

// A shop that fails only under the day's load is well again at each digest.
func TestRepeatedFailuresThatAreOverAreInTheDigest(t *testing.T) {
	t.Parallel()
	s := newStory(t, events.WarningsDaily)
	f := s.warn("shop", 0)
	f.Kind = events.FindingFlaky
	f.Ended = f.Noted.Add(time.Minute)
	s.latest[f.Check] = ""
	s.reads(3*time.Hour, "shop")
	if _, text := Write([]Finding{*f}, time.Time{}, s.Now, time.UTC, false); !strings.Contains(text, "over for now") {
		t.Errorf("it seems to last:\n%s", text)
	}
}
