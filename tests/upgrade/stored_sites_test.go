//go:build upgrade

package upgrade

import (
	"path/filepath"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// storedSites: what format 9 began to store. Those are the sites that the cluster knows, check_from, whether a check has an agree of its
// own, retries, the beats of paused jobs, and that somebody has logged out her other devices. The files are in an applied folder, and the
// remote prober doesn't come back, so today's node has only what the release has stored.
func storedSites(t *testing.T, commit string) {
	const job = "git/backup"
	old, repository := programOf(t, commit), t.TempDir()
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
	rig.Until(t, "the paused job reports", func() bool { return rig.Beat("http://"+n.Addr+":8080/ping/"+pausedID, "42 tables saved") })

	prober := startProber(t, old, n)
	agree := map[string]string{"git/port": "2", "page/port": "2", "git/own": "1", "nas.lan/port": "1"}
	wantSetting(t, n, "agree", agree)
	prober.Kill()
	says(t, n, "status", "node far is down")

	phone, laptop := n.LogIn(token), n.LogIn(token)
	laptop.Post("/logout-others", nil)

	n.Stop()
	n.Use("")
	n.Start()
	wantSetting(t, n, "agree", agree)
	wantSetting(t, n, "nodes", map[string]string{"nas.lan/port": "node-1"})
	wantSetting(t, n, "retries", map[string]string{"git/port": "4"})
	prints(t, n, "nodes forget far")
	wantSetting(t, n, "agree", map[string]string{"git/port": "1", "page/port": "1"})

	rig.Until(t, "the laptop is still logged in", func() bool { return laptop.LandsOn("/me") == "/me" })
	if page := phone.LandsOn("/me"); page != "/login" {
		t.Errorf("the phone that was logged out gets to %s", page)
	}

	rig.Write(t, filepath.Join(repository, "hosts.d", job), "expect: every 1h\nid: "+pausedID+"\n")
	prints(t, n, "apply --yes "+repository)
	prints(t, n, "checks "+job+" --json", "42 tables saved")
}

// pausedID is the id of the paused job.
const pausedID = "00000000-0000-4000-8000-000000000009"
