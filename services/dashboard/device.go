package dashboard

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"rsc.io/qr"

	"github.com/dmonitor/dmonitor/internal/access"
)

// deviceData is the data of the page with a link for another device, or for a colleague.
type deviceData struct {
	Colleague string // empty: the link is for the reader
	Link      string
	Life      time.Duration
	Local     bool // only this machine can open the link
	Code      qrCode
}

// Title returns the title of the browser's tab.
func (d deviceData) Title() string { return "Log in " + cmp.Or(d.Colleague, "another device") }

// linkDevice shows a link that logs the reader in on another device.
func (d *Dashboard) linkDevice(w http.ResponseWriter, r *http.Request, _ access.Person) {
	link, err := d.access.DeviceLink(r, d.linkedPage(r))
	if !d.refused(w, r, err) {
		d.showLink(w, r, deviceData{Link: link, Life: access.DeviceLinkLife})
	}
}

// linkColleague shows an admin a link that logs somebody else in.
func (d *Dashboard) linkColleague(w http.ResponseWriter, r *http.Request, who access.Person) {
	name := r.PostFormValue("person")
	link, err := d.access.LinkFor(who, name, d.linkedPage(r))
	if !d.refused(w, r, err) {
		d.showLink(w, r, deviceData{Colleague: name, Link: link, Life: access.ColleagueLinkLife})
	}
}

func (d *Dashboard) linkedPage(r *http.Request) string {
	return cmp.Or(d.configuredPage(), d.access.Page(r, root(r)))
}

// showLink shows a login link. It is in the answer to a form, so no browser keeps it.
func (d *Dashboard) showLink(w http.ResponseWriter, r *http.Request, data deviceData) {
	u, err := url.Parse(data.Link)
	data.Local = err == nil && isOnlyLocal(u)
	data.Code = qrCodeOf(data.Link)
	d.show(w, http.StatusOK, d.frame(r, "device", data))
}

func (d *Dashboard) logOutOthers(w http.ResponseWriter, r *http.Request, who access.Person) {
	cookie, err := d.access.LogOutOthers(w, r, who)
	if !d.refused(w, r, err) {
		d.sessions.setDone(cookie, "Logged out your other devices. This one stays logged in.")
		redirect(w, r, mePath)
	}
}

// qrCode is a QR code for an SVG image. The zero value is none.
type qrCode struct {
	Size int    // in modules, with the white border
	Path string // of the dark modules
}

// qrCodeOf returns no code for a text that is too long, such as the link of somebody in very many groups.
func qrCodeOf(text string) qrCode {
	const border = 4 // that readers need
	code, err := qr.Encode(text, qr.L)
	if err != nil {
		return qrCode{}
	}
	var path strings.Builder
	for y := range code.Size {
		for x := range code.Size {
			if code.Black(x, y) {
				fmt.Fprintf(&path, "M%d %dh1v1h-1z", x+border, y+border)
			}
		}
	}
	return qrCode{code.Size + 2*border, path.String()}
}
