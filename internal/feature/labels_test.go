package feature

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestRulesWait(t *testing.T) {
	t.Parallel()
	next := &events.Contribution{Inbound: []events.Inbound{
		{Name: "hosts", HostLabels: []string{"node"}}, {Name: "plain"}, {Name: "rules", Rules: []events.AlertRule{{As: events.AsIgnored}}},
	}}
	var files []string
	for _, p := range Refused(next, nil, []Node{{Name: "fra", Format: 5}}) {
		files = append(files, p.File)
	}
	if want := []string{"inbound.d/hosts", "inbound.d/rules"}; !slices.Equal(files, want) {
		t.Errorf("refused %q, want %q", files, want)
	}
}
