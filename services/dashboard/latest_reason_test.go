package dashboard

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestPagesShowTheLatestReason(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		shop := events.Check{Host: "shop.example.com", Test: "https"}
		s.configure(shop)
		o := s.open(shop, "expires in 5 days")
		s.until("/outages", "expires in 5 days")
		s.result(shop, "fra", events.Fail, "<b>refused")
		s.until("/outages", "&lt;b&gt;refused")
		inOrder(t, s.until("/outage/"+o.Outage, "&lt;b&gt;refused"), "&lt;b&gt;refused", "Why it was down at first", "expires in 5 days")
	})
}
