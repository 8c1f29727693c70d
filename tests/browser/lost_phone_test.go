//go:build browser

package browser

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// The only admin of one machine logs her lost phone out, and lets a colleague in. She needs no shell: her first link is in the node's log.
func TestLostPhoneAndNewColleague(t *testing.T) {
	n := rig.NewNodes(t, 1, nil)[0]
	for _, name := range []string{"nodes.txt", rig.KeyFile} {
		if err := os.Remove(filepath.Join(n.Etc(), name)); err != nil {
			t.Fatal(err)
		}
	}
	n.Command = "run --init"
	n.Start()
	firstLink := regexp.MustCompile(`/login\?link=[\w.%-]+`)
	rig.Until(t, "the log has a link", func() bool { return firstLink.MatchString(n.Log()) })
	page := "http://" + n.Addr + ":8080"
	laptop, phone := newTab(t, 1280, 900), newTab(t, 390, 844)
	shownLink := func() string { return eval[string](laptop, `document.getElementById("device-link").value`) }
	logIn := func(b *tab, link, name string) {
		t.Helper()
		b.open(link)
		b.tap(".login button")
		b.says("#account", name)
	}
	logIn(laptop, page+firstLink.FindString(n.Log()), "admin")
	laptop.open(page + "/me")
	laptop.tap("#device button")
	logIn(phone, shownLink(), "admin")

	laptop.open(page + "/me")
	laptop.tap("#logout-others button")
	laptop.says(".done", "Logged out your other devices")
	phone.open(page + "/files")
	phone.until("the phone must log in", `location.pathname === "/login"`)

	laptop.tap("#new-colleague")
	laptop.tap("#save")
	laptop.says(".done", "Saved people.d/ann")
	laptop.open(page + "/me")
	laptop.says("#colleague", "ann")
	laptop.picture("me")
	laptop.resize(390, 844)
	laptop.forThumbs("me-phone")
	laptop.tap("#colleague button")
	laptop.forThumbs("link")
	colleague := newTab(t, 390, 844)
	logIn(colleague, shownLink(), "ann")
	colleague.open(page + "/me")
	colleague.until("an operator can make no link for others", `document.getElementById("logins") !== null && document.getElementById("colleague") === null`)

	laptop.open(page + "/audit")
	laptop.says("main", "logged out all other devices")
	laptop.says("main", "made a login link for ann")
	laptop.wantNoErrors()
}
