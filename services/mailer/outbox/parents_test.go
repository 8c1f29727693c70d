package outbox

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const postgres = "www/postgres"

// afterPowerCut returns a world in which a parent and both checks of www have failed at noon. Somebody has acknowledged the parent's check.
func afterPowerCut(t *testing.T, parent, parentsCheck string) *world {
	w := newWorld(t, 3, to(ann), after(5*minute, boss))
	w.checks(postgres)
	w.edit(func(c *events.Contribution) { c.Hosts = []events.HostFile{{Host: "www", Parents: []string{parent}}} })
	w.down(parentsCheck, www, postgres)
	w.wait(minute)
	w.acknowledge(parentsCheck)
	w.wait(22 * minute)
	return w
}

func TestHostThatAnswersIsNotCutOff(t *testing.T) {
	for name, meanwhile := range map[string]func(*world){
		"nothing else happens":  func(*world) {},
		"the mailers restart":   (*world).restartAll,
		"the router recovers":   func(w *world) { w.up(gateway) },
		"the other check fails": func(w *world) { w.silence(www, 0, day); w.down(www) },
	} {
		t.Run(name, func(t *testing.T) {
			w := afterPowerCut(t, "gw", gateway)
			w.up(www)
			w.wait(11 * minute)
			w.want(ann, "DOWN gw/ping", "33m0s STILL DOWN "+postgres)
			why := w.lastMail().Items[0].Remark.Reason
			w.expect(strings.Contains(why, "but www/ssh has had no outage for 10 min"), "%s", why)
			meanwhile(w)
			w.wait(hour)
			w.want(boss, "38m0s DOWN "+postgres)
		})
	}
}

func TestDependencyCoversAHostThatAnswers(t *testing.T) {
	w := afterPowerCut(t, db, db)
	w.up(www)
	w.wait(hour)
	w.want(ann, "DOWN db/ssh")
}

func (w *world) blind(names ...string) {
	e := w.trouble(events.Began, 1)
	e.Trouble.TroubleKey = events.TroubleKey{Kind: events.TroubleBlind}
	for _, name := range names {
		e.Trouble.Checks = append(e.Trouble.Checks, events.BlindCheck{Check: check(name)})
	}
	e.Trouble.Total = len(names)
	w.commit(e)
}

func TestBlindCheckThatRecoversIsAnAnswer(t *testing.T) {
	w := afterPowerCut(t, "gw", gateway)
	w.blind(www)
	w.wait(minute)
	w.up(www)
	w.wait(hour)
	w.want(boss, "39m0s DOWN "+postgres)
}

// Another check stays blind, so no event says that postgres runs again.
func TestBlindnessDoesNotCutAHostOffForEver(t *testing.T) {
	w := newWorld(t, 2, events.Recipient{Address: ann})
	w.behindGateway()
	w.checks(postgres)
	w.blind(db, postgres)
	w.down(gateway, www)
	w.wait(2 * hour)
	w.want(ann, "DOWN gw/ping", "1h10m0s STILL DOWN "+www)
}

func TestCheckThatDoesNotRunIsNoAnswer(t *testing.T) {
	for name, stop := range map[string]func(*world){
		"it is blind": func(w *world) {
			w.checks(postgres)
			w.blind(postgres)
		},
		"it is new": func(w *world) {
			w.wait(hour)
			w.checks(postgres)
			w.wait(minute)
			w.silence(postgres, 0, day)
			w.down(postgres)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 2, events.Recipient{Address: ann})
			w.behindGateway()
			w.down(gateway, www)
			stop(w)
			w.wait(2 * hour)
			w.want(ann, "DOWN gw/ping")
		})
	}
}

func TestOutageWaitsAfterItsParentHasRecovered(t *testing.T) {
	alert := func(w *world) string { w.down(www); w.after(hour, func() { w.up(www) }); return w.alert(disk) }
	withFor := func(w *world) string { w.setFor(6*minute, www); return www }
	for name, c := range map[string]struct {
		child    func(*world) string
		outlasts time.Duration
	}{
		"an alert resolves":      {alert, 5*minute + 50*second},
		"an alert stays":         {alert, hour},
		"a check recovers later": {withFor, 5*minute + 50*second},
		"a check stays down":     {withFor, hour},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 3, to(ann), after(5*minute, boss))
			w.behindGateway()
			w.down(gateway)
			w.wait(0)
			w.acknowledge(gateway)
			child := c.child(w)
			w.down(child)
			w.wait(hour)
			w.up(gateway)
			w.wait(minute)
			says := func(r events.Remark) bool {
				return r.Cause == events.ByParent && r.Until.Equal(noon.Add(66*minute))
			}
			w.expect(slices.ContainsFunc(w.remarks, says), "no remark explains the wait: %v", w.remarks)
			w.wait(c.outlasts - minute)
			w.up(child)
			w.wait(hour)
			if c.outlasts < 6*minute {
				w.want(ann, "DOWN gw/ping", "UP gw/ping")
				return
			}
			w.want(ann, "DOWN gw/ping", "UP gw/ping", "1h6m0s STILL DOWN "+child, "UP "+child)
			w.want(boss, "1h11m0s DOWN "+child, "UP "+child)
		})
	}
}

func TestBlipDoesNotCutTheWaitAfterARecoveryShort(t *testing.T) {
	w := newWorld(t, 2)
	w.behindGateway()
	w.setFor(10*minute, gateway, www)
	w.down(gateway, www)
	w.wait(minute)
	w.up(gateway)
	w.wait(8 * minute)
	w.flap(gateway, 1, 10*second)
	w.wait(5 * minute)
	w.flap(gateway, 1, 10*second)
	w.wait(hour)
	w.want(ann, "20m0s STILL DOWN www/ssh")
}
