package demo

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"strings"

	"github.com/dmonitor/dmonitor/demo/shop"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// visit returns an error unless a visitor finds what the demo promises: the shop is up, the link logs in, and the status page is there.
func (s *stage) visit(ctx context.Context) error {
	err := s.watch.until(ctx, "a good result of the job and of every other check", patience, func(seen snapshot) bool {
		job := false
		for check, status := range seen.latest {
			if status.Vote() != events.Up {
				return false
			}
			job = job || check.String() == shop.Job
		}
		return job
	})
	if err != nil {
		return fmt.Errorf("%w: %v", err, s.watch.now().latest)
	}
	link, err := s.loginLink()
	if err != nil {
		return err
	}
	jar, _ := cookiejar.New(nil) // It never fails.
	browser := &http.Client{Jar: jar, Timeout: patience, Transport: &http.Transport{DisableKeepAlives: true}}
	login, form, _ := strings.Cut(link, "?")
	if err := find(ctx, browser, http.MethodPost, login, form, "Log out"); err != nil {
		return err
	}
	if err := find(ctx, browser, http.MethodGet, s.page+"/?find=web10", "", "web10.shop.example"); err != nil { // The overview folds its group.
		return err
	}
	if u, err := url.Parse(s.page); err != nil || len(jar.Cookies(u)) == 0 {
		return fmt.Errorf("the link to %s doesn't log in", login)
	}
	return find(ctx, browser, http.MethodGet, s.page+"/status/"+shop.StatusPage+"/", "", "Web shop")
}

// find returns an error unless a page has a text.
func find(ctx context.Context, browser *http.Client, method, address, form, text string) error {
	req, err := http.NewRequestWithContext(ctx, method, address, strings.NewReader(form))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	resp, err := browser.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if body, err := io.ReadAll(resp.Body); err != nil || resp.StatusCode != http.StatusOK || !strings.Contains(string(body), text) {
		return fmt.Errorf("%s %s: %s, want a page with %q", method, address, resp.Status, text)
	}
	return nil
}
