package causes

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func (w *world) wantReply(text string) {
	w.t.Helper()
	d, _, _ := w.Get(w.t.Context(), web, w.log[0].Outage.Outage)
	if d.Reply == nil || d.Reply.Text != text {
		w.t.Errorf("the stored reply is %+v, want %q", d.Reply, text)
	}
}

func TestAnOutageKeepsItsFirstReply(t *testing.T) {
	play(t, www, func(w *world) {
		w.reply = "request 1 failed"
		w.runs(web, events.FaultWrong, nodes...)
		w.wantReply("request 1 failed")
		writes := w.count(&w.writes)
		w.start(3)
		w.reply = "request 2 failed"
		w.runs(web, events.FaultWrong, nodes...)
		if w.count(&w.writes) != writes {
			t.Error("another reply caused a write")
		}
		w.wait(time.Hour)
		w.reply = ""
		w.runs(web, refused, nodes...) // The server restarts.
		w.runs(web, "", nodes...)
		w.wantReply("request 1 failed")
	})
}

func TestAnOutageOfAMomentKeepsItsReply(t *testing.T) {
	play(t, www, func(w *world) {
		w.reply = "no database"
		w.report(web, events.FaultWrong, nodes...)
		w.wait(settle / 2)
		w.report(web, "", nodes...)
		w.wait(time.Minute)
		w.wantReply("no database")
	})
}
