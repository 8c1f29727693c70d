package outbox

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// crash makes www fail for 40 s of each minute.
func (w *world) crash(minutes int) {
	for range minutes {
		w.down(www)
		w.wait(40 * time.Second)
		w.up(www)
		w.wait(20 * time.Second)
	}
}

// The first outage begins at 1m0s.
func TestCrashLoopReachesStepsAndTheRota(t *testing.T) {
	rota := to("rota/ops")
	rota.Next = events.Millis(7 * minute)
	w := newCrew(t, rota, after(9*minute, boss))
	w.crash(6)
	w.a.restart()
	w.b.restart()
	w.c.restart()
	w.crash(10)
	w.wait(hour)
	w.want("call/ann", "8m20s FLAPPING www/ssh", "STEADY www/ssh")
	w.want("ntfy/bob", "11m20s FLAPPING www/ssh", "STEADY www/ssh")
	w.want(boss, "14m20s FLAPPING www/ssh", "STEADY www/ssh")
	w.want("call/bob")
}

func TestDelaysAddUpBeforeTheCheckFlaps(t *testing.T) {
	w := newWorld(t, 3, to(ann), after(minute, boss))
	w.crash(2)
	w.want(boss, "1m20s DOWN www/ssh", "UP www/ssh")
}

func TestRestartsThatWakeNobodyElse(t *testing.T) {
	for name, happens := range map[string]func(*world){
		"together below the delay": func(w *world) { w.crash(7) },
		"five minutes up": func(w *world) {
			w.crash(7)
			w.wait(5 * minute)
			w.crash(7)
		},
		"after a silence": func(w *world) {
			w.silence("*", 0, 20*minute)
			w.crash(25)
		},
		"after a silence that began during the outage": func(w *world) {
			w.down(www)
			w.silence("*", minute, 20*minute)
			w.wait(19 * minute)
			w.up(www)
			w.wait(2 * minute)
			w.crash(3)
		},
		"after maintenance whose file is removed": func(w *world) {
			w.down(www)
			w.wait(minute)
			window := events.Window{From: noon.Add(minute), Until: noon.Add(2 * hour)}
			w.edit(func(c *events.Contribution) {
				c.Hosts = []events.HostFile{{Host: "www", Windows: []events.Window{window}}}
			})
			w.wait(hour)
			w.up(www)
			w.edit(func(c *events.Contribution) { c.Hosts = nil })
			w.wait(minute)
			w.crash(1)
		},
		"acknowledged in a pause": func(w *world) {
			w.crash(2)
			w.acknowledge(www)
			w.a.restart()
			w.crash(60)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1, to(ann), after(5*minute, boss))
			happens(w)
			w.wait(hour)
			w.want(boss)
		})
	}
}

func TestOutageThatLastsAfterFlapping(t *testing.T) {
	w := newWorld(t, 3, to(ann), after(10*minute, boss))
	w.crash(4)
	w.wait(16 * minute)
	w.down(www)
	w.wait(12 * minute)
	w.up(www)
	w.wait(hour)
	w.want(ann, afterFlapping("25m0s STILL DOWN www/ssh", "32m0s UP www/ssh")...)
	w.want(boss, "30m0s DOWN www/ssh", "UP www/ssh")
}

func TestLongFlapsAreNewsOnceInHalfAnHour(t *testing.T) {
	w := newWorld(t, 3)
	w.crash(4)
	w.flap(www, 8, 6*minute)
	w.want(ann, afterFlapping(
		"9m0s STILL DOWN www/ssh", "UP www/ssh", "FLAPPING www/ssh",
		"45m0s STILL DOWN www/ssh", "UP www/ssh", "FLAPPING www/ssh",
		"1h21m0s STILL DOWN www/ssh", "UP www/ssh", "FLAPPING www/ssh",
	)...)
}

// afterFlapping returns the messages about four outages, and further ones.
func afterFlapping(further ...string) []string {
	const down, up = "DOWN www/ssh", "UP www/ssh"
	return append([]string{down, up, down, up, down, up, "FLAPPING www/ssh"}, further...)
}

func TestWhoeverBecameDueWhileItFlappedHearsThatItStaysDown(t *testing.T) {
	w := newWorld(t, 2, to(ann), after(3*minute, boss))
	w.crash(4)
	w.down(www)
	w.wait(hour)
	w.want(boss, "4m20s FLAPPING www/ssh", "9m0s STILL DOWN www/ssh")
}

func TestRepliesAreAwaitedUntilTheSeriesEnds(t *testing.T) {
	const phone = "twilio/ann"
	w := newWorld(t, 1, to(phone))
	w.crash(6)
	w.expect(w.a.MayAnswer(phone, noon), "nobody reads her replies in a pause")
	w.wait(6 * minute)
	w.expect(!w.a.MayAnswer(phone, noon), "her replies are still read")
}

func TestSecondCrashLoopIsNews(t *testing.T) {
	w := newWorld(t, 2, to(ann), after(6*minute+10*second, boss))
	w.crash(10)
	w.acknowledge(www)
	w.wait(10 * minute)
	w.crash(7) // Less than five minutes in all.
	w.wait(13 * minute)
	w.crash(60)
	w.want(ann, afterFlapping("48m0s FLAPPING www/ssh")...)
	w.want(boss, "9m10s FLAPPING www/ssh", "49m10s FLAPPING www/ssh")
}

func TestRemindMeOfACrashLoop(t *testing.T) {
	w := newWorld(t, 1)
	w.crash(5)
	w.acknowledgeFor(1, 10*minute)
	w.crash(30)
	w.want(ann, afterFlapping("23m0s FLAPPING www/ssh")...)
}

// The series begins in Ann's turn, so Bob is next in it. He is on call himself when the check stays down.
func TestWhoeverHandedOverDuringACrashLoopIsNext(t *testing.T) {
	w := newWorld(t, 3, events.Recipient{Address: "rota/ops", Next: events.Millis(10 * minute)})
	w.edit(func(c *events.Contribution) {
		c.Rotas[0].Turns = []events.Turn{{Days: 1, First: noon.AddDate(0, 0, -1).Format(time.DateOnly), At: "12:02", People: []string{ann, bob}}}
	})
	w.crash(2)
	w.wait(30 * time.Second)
	w.down(www)
	w.wait(hour)
	w.up(www)
	w.wait(minute)
	const down, up = "DOWN www/ssh", "UP www/ssh"
	w.want(bob, "2m30s "+down, up)
	w.want(ann, down, up, down, up, "12m30s "+down, up)
}
