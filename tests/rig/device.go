package rig

import (
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"testing"
)

// Device is a browser without a screen, for what needs a session: it keeps cookies, and follows redirects.
type Device struct {
	t      testing.TB
	client *http.Client
	page   string
}

// LogIn returns a device on which the owner of a token has logged in at this node.
func (n *Node) LogIn(token string) Device {
	n.t.Helper()
	jar, err := cookiejar.New(nil)
	must(n.t, err)
	client := &http.Client{Jar: jar, Timeout: Patience, Transport: &http.Transport{DisableKeepAlives: true}}
	d := Device{t: n.t, client: client, page: "http://" + n.Addr + ":8080"}
	d.Post("/login", url.Values{"token": {token}})
	return d
}

// Post sends a form, which must be accepted. It returns the page that follows.
func (d Device) Post(path string, form url.Values) string {
	d.t.Helper()
	reply, err := d.client.PostForm(d.page+path, form)
	must(d.t, err)
	defer reply.Body.Close()
	page, err := io.ReadAll(reply.Body)
	must(d.t, err)
	if reply.StatusCode != http.StatusOK {
		d.t.Fatalf("POST %s: %s\n%s", path, reply.Status, page)
	}
	return string(page)
}

// LandsOn asks for a path, and returns that of the page that it gets; empty after an error.
func (d Device) LandsOn(path string) string {
	reply, err := d.client.Get(d.page + path)
	if err != nil {
		return ""
	}
	reply.Body.Close()
	if reply.StatusCode != http.StatusOK {
		return ""
	}
	return reply.Request.URL.Path
}
