package api

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestJobsOfBeatsNameTheirOwner(t *testing.T) {
	file, stored := events.Definition{From: "fra"}, events.Definition{From: events.StoreName, Editor: "ann"}
	for _, c := range []struct {
		own, other events.Definition
		want       string
	}{{file, file, ""}, {file, stored, "fra"}, {file, events.Definition{From: "git"}, "fra"}, {stored, stored, "editor:ann"}} {
		all := map[events.Check]events.Definition{{Host: "a"}: c.own, {Host: "b"}: c.other}
		if got := jobOwner(all, &c.own); got != c.want {
			t.Errorf("the owner is %q, want %q", got, c.want)
		}
	}
}
