package quiet

import (
	"testing"
	"time"
)

func TestHostHasOnlyTheOutagesThatPeopleKnow(t *testing.T) {
	t.Parallel()
	w := newWorld(t, checks("www/ssh", "www/silenced", "www/removed", "db/ssh"), 1)
	w.silence("www/silenced", time.Hour)
	w.down("www/ssh", "www/silenced", "www/removed", "db/ssh")
	w.remove("www/removed")
	if got := w.books[0].OfHost("www"); len(got) != 1 || got[0].Check != check("www/ssh") {
		t.Errorf("got %+v, want only www/ssh", got)
	}
}
