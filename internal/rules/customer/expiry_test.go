package customer

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAnExpiringCertificateIsAnIncidentOnlyIfItIsNamed(t *testing.T) {
	w := newWorld(t)
	cert := events.Check{Host: "pay", Test: "cert"}
	w.Catalog.Checks[cert] = events.Definition{}
	w.component(1).Checks = []string{"pay"}
	w.page(-60)
	w.down(0, cert)
	w.want(10, "operational operational")
	w.component(1).Checks = []string{"pay", "pay/cert"}
	w.want(20, "operational partial; open detected@20")
}

// Once the check is deleted, nothing says that it ran the plugin cert.
func TestDeletingACertificatesCheckOpensNoIncident(t *testing.T) {
	w := newWorld(t)
	tls := events.Check{Host: "pay", Test: "tls"}
	w.Catalog.Checks[tls] = events.Definition{Plugin: "cert"}
	w.component(1).Checks = []string{"pay"}
	w.page(-60)
	w.down(0, tls)
	w.want(10, "operational operational")
	delete(w.Catalog.Checks, tls)
	w.want(20, "operational operational")
	w.up(21, tls)
	w.want(30, "operational operational")
}

// Up to 1.3, a host counted its certificate. An incident that such a release has stored ends.
func TestAnIncidentEndsWhenItsCertificateNoLongerCounts(t *testing.T) {
	w := newWorld(t)
	cert := events.Check{Host: "pay", Test: "cert"}
	w.Catalog.Checks[cert] = events.Definition{}
	w.component(1).Checks = []string{"pay", "pay/cert"}
	w.page(-60)
	w.down(0, cert)
	w.want(10, "operational partial; open detected@2")
	w.component(1).Checks = []string{"pay"}
	w.page(20)
	if p := w.page(30); p.State != Operational || p.Incidents[0].Open() {
		t.Errorf("afterwards: %s, %+v", p.State, p.Incidents)
	}
}
