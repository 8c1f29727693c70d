//go:build upgrade

package upgrade

import (
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"path/filepath"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// storedSites: what format 9 began to store. Those are the sites that the cluster knows, check_from, whether a check has an agree of its
// own, retries, the beats of paused jobs, and that somebody has logged out her other devices. The files are in an applied folder, and the
// remote prober doesn't come back, so today's node has only what the release has stored.
func storedSites(t *testing.T, commit string) {
	const job = "git/backup"
	old, repository := rig.ReleasedBinary(t, commit), t.TempDir()
	n := startContainer(t, old, map[string]string{})
	for name, text := range map[string]string{
		"cluster.yaml":         "check_from: [{hosts: ['*.lan'], nodes: [node-1]}]\n",
		"hosts.d/git/port":     anywhere + "retries: 4\n",
		"hosts.d/git/own":      anywhere + "agree: 1\n",
		"hosts.d/nas.lan/port": anywhere,
		"hosts.d/" + job:       "expect: every 1h\nid: " + pausedID + "\noff: true\n",
	} {
		rig.Write(t, filepath.Join(repository, name), text)
	}
	prints(t, n, "apply "+repository)
	token := prints(t, n, "creds token admin")
	rig.Until(t, "a check is stored", func() bool { return call(t, n, token, "PUT /checks/page/port", anywhere)/100 == 2 })
	beat := func() bool { return rig.Beat("http://"+n.Addr+":8080/ping/"+pausedID, "42 tables saved") }
	rig.Until(t, "a beat of the paused job is accepted", beat)

	prober := startProber(t, old, n)
	agree := map[string]string{"git/port": "2", "page/port": "2", "git/own": "1", "nas.lan/port": "1"}
	wantSetting(t, n, "agree", agree)
	prober.Kill()
	says(t, n, "status", "node far is down")

	phone, laptop := logIn(t, n, token), logIn(t, n, token)
	laptop.post("/logout-others", nil)

	n.Stop()
	n.Use("")
	n.Start()
	wantSetting(t, n, "agree", agree)
	wantSetting(t, n, "nodes", map[string]string{"nas.lan/port": "node-1"})
	wantSetting(t, n, "retries", map[string]string{"git/port": "4"})
	prints(t, n, "nodes forget far")
	wantSetting(t, n, "agree", map[string]string{"git/port": "1", "page/port": "1"})

	rig.Until(t, "the laptop is still logged in", func() bool { return laptop.landsOn("/me") == "/me" })
	if page := phone.landsOn("/me"); page != "/login" {
		t.Errorf("the phone that was logged out gets to %s", page)
	}

	rig.Write(t, filepath.Join(repository, "hosts.d", job), "expect: every 1h\nid: "+pausedID+"\n")
	prints(t, n, "apply --yes "+repository)
	prints(t, n, "checks "+job+" --json", "42 tables saved")
}

// pausedID is the id of the paused job.
const pausedID = "00000000-0000-4000-8000-000000000009"

// device is a browser without a screen: it keeps cookies, and follows redirects.
type device struct {
	t      *testing.T
	client *http.Client
	page   string
}

// logIn returns a device on which the owner of a token has logged in.
func logIn(t *testing.T, n *rig.Node, token string) device {
	t.Helper()
	jar, err := cookiejar.New(nil)
	must(t, err)
	client := &http.Client{Jar: jar, Timeout: rig.Patience, Transport: &http.Transport{DisableKeepAlives: true}}
	d := device{t: t, client: client, page: "http://" + n.Addr + ":8080"}
	d.post("/login", url.Values{"token": {token}})
	return d
}

// post sends a form, which must be accepted.
func (d device) post(path string, form url.Values) {
	d.t.Helper()
	reply, err := d.client.PostForm(d.page+path, form)
	must(d.t, err)
	reply.Body.Close()
	if reply.StatusCode != http.StatusOK {
		d.t.Fatalf("POST %s: %s", path, reply.Status)
	}
}

// landsOn asks for a path, and returns that of the page that it gets; empty after an error.
func (d device) landsOn(path string) string {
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
