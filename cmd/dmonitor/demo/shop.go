package demo

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/dmonitor/dmonitor/demo/host"
	"github.com/dmonitor/dmonitor/demo/shop"
	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
)

// beatEvery is how often the shop's job reports. Its check expects every third of these.
const beatEvery = 5 * time.Second

// startShop starts the host that answers for the shop.
func (s *stage) startShop() error {
	h, err := host.New(host.Options{Name: "the shop", HTTPListen: "127.0.0.1:0", SSHListen: "127.0.0.1:0"})
	if err != nil {
		return fmt.Errorf("start the shop: %w", err)
	}
	s.background(h.Run)
	s.shop = shop.Place{JobID: rand.Text()}
	s.shop.Address, s.shop.HTTP, _ = net.SplitHostPort(h.HTTPAddr()) // The host has made these addresses.
	_, s.shop.SSH, _ = net.SplitHostPort(h.SSHAddr())
	return nil
}

// runJob sends beats as a cron job does. The first ones fail, because the node is still starting.
func (s *stage) runJob(ctx context.Context) error {
	client := &http.Client{Timeout: beatEvery, Transport: &http.Transport{DisableKeepAlives: true}}
	tick := time.NewTicker(beatEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		req, err := http.NewRequestWithContext(ctx, http.MethodPost, s.page+beat.PingPath+s.shop.JobID, nil)
		if err != nil {
			return fmt.Errorf("send a beat: %w", err)
		}
		if resp, err := client.Do(req); err == nil {
			_ = resp.Body.Close()
		}
	}
}

// loginLink returns a new link that logs in once.
func (s *stage) loginLink() (string, error) {
	return access.Link{Page: s.page, Name: shop.Person, Life: access.MaxLinkLife}.URL(s.ring, time.Now())
}

// printLinks says where to look.
func (s *stage) printLinks(out *Timeline) error {
	link, err := s.loginLink()
	if err != nil {
		return err
	}
	out.plain("The page:         %s\nFor customers:    %[1]s/status/%s/\nThe inbox:        http://%s\nThe nodes' logs:  %s/*/log\n\n"+
		"Open this link first. It logs you in on the page, and works once:\n%s", s.page, shop.StatusPage, s.inbox.HTTPAddr(), s.dir, link)
	return nil
}
