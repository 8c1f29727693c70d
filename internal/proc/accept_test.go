package proc

import (
	"testing"
	"time"
)

// Kubernetes sets variables for each Service of the namespace, whatever its name.
func TestVariablesOfKubernetes(t *testing.T) {
	t.Parallel()
	for variable, accepted := range map[string]bool{
		"SERVICE_HOST=192.0.2.9": true, "SERVICE_PORT=8080": true, "SERVICE_PORT_HTTP_ALT=8080": true, "PORT=tcp://192.0.2.9:8080": true,
		"PORT_8080_TCP=tcp://192.0.2.9:8080": true, "PORT_53_UDP_PROTO=udp": true, "BUS_0_PORT_2929_TCP_ADDR=192.0.2.9": true,
		"BUS_SERVICE_HOST=192.0.2.9": true, "HTTP_PORT=tcp://192.0.2.9:80": true, "PORT=8080": false, "SMTP_PORT=25": false, "SMTP_HOST=mail": false,
	} {
		if _, err := Load([]string{Prefix + variable}, "vm"); (err == nil) != accepted {
			t.Errorf("%s: %v", variable, err)
		}
	}
}

func TestDaysInVariables(t *testing.T) {
	t.Parallel()
	e, err := Load([]string{"DMONITOR_INTERVAL=1d", "DMONITOR_REMIND=2d"}, "vm")
	if d := e.Defaults(); err != nil || d.Interval != 24*time.Hour || d.Remind != 48*time.Hour {
		t.Errorf("%+v, %v", d, err)
	}
}
