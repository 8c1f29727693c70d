package runner

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

// The other process gets the secrets with the run that needs them, and no other run has them.
func TestSecretsReachTheOtherProcess(t *testing.T) {
	s := newStage(t)
	s.plugin("x", `echo "$1: ${#DMONITOR_SECRET_A} ${#DMONITOR_SECRET_B} $DMONITOR_SECRET_B"`)
	c := s.client(usual)
	secrets := []plugin.Secret{{Name: "a", Value: events.NewSecretValue("one\ntwo")}, {Name: "b", Value: events.NewSecretValue("geheim")}}
	if a := c.Run(t.Context(), run("x", "with"), secrets...); a.Output != "with: 7 6 ***" {
		t.Errorf("%+v", a)
	}
	if a := c.Run(t.Context(), run("x", "without")); a.Output != "without: 0 0" {
		t.Errorf("%+v", a)
	}
}
