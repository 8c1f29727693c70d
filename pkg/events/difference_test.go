package events

import (
	"reflect"
	"testing"
	"time"
)

// Only what a check does counts as a difference, not which file says so.
func TestDifference(t *testing.T) {
	t.Parallel()
	check := func(host string, interval time.Duration, group string) Definition {
		return Definition{Host: host, Test: "ssh", Plugin: "ssh", Interval: Millis(interval), Group: group, Edited: time.Unix(int64(interval), 0)}
	}
	before := Merge([]Contribution{{Node: "a", Checks: []Definition{check("same", time.Minute, ""), check("slower", time.Minute, ""), check("moved", time.Minute, ""), check("gone", 1, ""), check("far", time.Minute, "")}}})
	after := Merge([]Contribution{{
		Node: "b", Hosts: []HostFile{{Host: "far", Address: "192.0.2.7", Edited: time.Unix(1, 0)}},
		Checks: []Definition{check("new2", 1, ""), check("new1", 1, ""), check("same", time.Minute, ""), check("slower", time.Hour, ""), check("moved", time.Minute, "web"), check("far", time.Minute, "")},
	}})
	ssh := func(hosts ...string) []Check {
		all := []Check{}
		for _, h := range hosts {
			all = append(all, Check{Host: h, Test: "ssh"})
		}
		return all
	}
	want := Difference{New: ssh("new1", "new2"), Removed: ssh("gone"), Changed: ssh("far", "slower")}
	if got := before.Difference(after); !reflect.DeepEqual(got, want) || got.Len() != 5 {
		t.Errorf("%+v, want %+v", got, want)
	}
	if got := after.Difference(after); got.Len() != 0 || got.New == nil {
		t.Errorf("with itself: %+v", got)
	}
}
