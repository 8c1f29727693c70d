package channels

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/reach"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/oncall"
)

// Package oncall can't import the table of channels, so a new incident manager must be added to its list.
func TestOnCallKnowsWhatRings(t *testing.T) {
	for _, channel := range Names() {
		if want := ManagesIncidents(channel) || channel == phone.Channel; oncall.Rings(channel+"/ann") != want {
			t.Errorf("oncall.Rings is not %v for %s", want, channel)
		}
	}
}

// Package reach can't import the table either, and decides who gets warnings.
func TestReachKnowsWhoTakesWarnings(t *testing.T) {
	for _, channel := range Names() {
		operator := events.Recipient{Address: channel + "/ann", Operator: true}
		if reach.ManagesIncidents(operator.Address) != ManagesIncidents(channel) || reach.TakesWarnings(operator) == KeepsApart(channel) {
			t.Errorf("package reach is wrong about %s", channel)
		}
	}
}
