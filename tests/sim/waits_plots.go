package sim

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Chance seldom brings these situations about, so every tenth story with `for` has one of them on top of everything else.
func (w *World) planWaitPlot(seed uint64) {
	switch seed % 10 {
	case 0:
		w.planBlips()
	case 2:
		w.planHandOver()
	case 4:
		w.planEditsOfFor()
	case 6:
		w.planAnswer()
	case 8:
		w.planBlipAndLoss()
	}
}

// addWaiting adds a host with one check that has `for`. parent may be nil.
func (w *World) addWaiting(name string, wait time.Duration, parent *host) *host {
	h := w.addCheck(events.Check{Host: name, Test: "ssh"}, 0)
	h.def.For, h.def.Interval, h.parent = events.Millis(wait), events.Millis(interval), parent
	file := events.HostFile{Host: name, Note: "rack-" + name, Runbook: "https://wiki.example.com/" + name, Edited: longAgo}
	if parent != nil {
		file.Parents = []string{parent.name}
	}
	w.hostFiles = append(w.hostFiles, file)
	return h
}

func (w *World) failFor(h *host, from time.Time, lasts time.Duration) {
	w.at(from, func() { w.fail(h, 1) })
	w.at(from.Add(lasts), func() { w.fail(h, -1) })
}

// planBlips lets a host die behind a gateway whose outages are too short, and more frequent than the runs of that host's check.
func (w *World) planBlips() {
	gateway := w.addWaiting("gateway", 40*time.Second, nil)
	child := w.addWaiting("behind", 40*time.Second, gateway)
	child.def.Interval = events.Millis(70 * time.Second)
	w.failFor(child, start.Add(w.between(10*time.Second, time.Minute)), faulty-time.Minute)
	for at := w.upTo(time.Minute); at < faulty-time.Minute; at += 80 * time.Second {
		w.failFor(gateway, start.Add(at), 12*time.Second)
	}
}

// planAnswer lets a gateway's check and a service behind it fail for good, while that service's host answers.
func (w *World) planAnswer() {
	if w.real { // With real arbiters, each outage has to end.
		return
	}
	gateway := w.addWaiting("gateway", 0, nil)
	child := w.addWaiting("behind", 0, gateway)
	child.answers = true
	w.hostFiles[len(w.hostFiles)-1].Parents = []string{gateway.check.Host}
	w.addCheck(events.Check{Host: child.check.Host, Test: "http"}, 0)
	w.at(start.Add(w.between(10*time.Second, time.Minute)), func() { w.fail(gateway, 1) })
}

// planHandOver takes the majority away during a wait, just after a turn of the rota may have ended.
func (w *World) planHandOver() {
	handOver := start.Add(pick(w, 150*time.Second, 5*time.Minute))
	w.failFor(w.addWaiting("patient", 3*time.Minute, nil), handOver.Add(-w.between(20*time.Second, time.Minute)), 5*time.Minute)
	w.planLoss(handOver.Add(w.between(10*time.Second, 20*time.Second)))
}

// planBlipAndLoss lets a gateway fail together with a host, and recover alone. Then the majority is lost.
func (w *World) planBlipAndLoss() {
	gateway := w.addWaiting("gateway", 3*time.Minute, nil)
	child := w.addWaiting("behind", 3*time.Minute, gateway)
	child.def.Interval = events.Millis(40 * time.Second)
	from := start.Add(w.between(90*time.Second, 4*time.Minute))
	w.failFor(gateway, from, 50*time.Second)
	w.failFor(child, from, 6*time.Minute)
	w.planLoss(from.Add(w.between(65*time.Second, 2*time.Minute)))
}

// planLoss lets all disks but one fail for longer than a notification by turn may take.
func (w *World) planLoss(from time.Time) {
	w.loss = span{from, from.Add(byTurnWithin + 10*time.Second)}
	for _, n := range w.nodes[1:] {
		w.at(w.loss.from, func() { w.failDisk(n, true) })
		w.at(w.loss.until, func() { w.failDisk(n, false) })
	}
}

// planEditsOfFor adds, changes or removes the `for` of each check once.
func (w *World) planEditsOfFor() {
	for _, h := range w.hosts {
		wait := pick(w, 0, 40*time.Second, 3*time.Minute)
		h.waits = []time.Duration{h.def.For.Duration(), wait}
		w.edit(start.Add(w.upTo(faulty-time.Minute)), func() {
			h.def.For = events.Millis(wait)
			w.count(waitsEdited)
			w.logf("%s has for: %v", h.check, wait)
			w.publishTeam(*w.team(w.now))
		})
	}
}
