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

// deviceData is the data of the page with a link for another device.
type deviceData struct {
	Link  string
	Life  time.Duration
	Local bool // only this machine can open the link
	Code  qrCode
}

// Title returns the title of the browser's tab.
func (deviceData) Title() string { return "Log in another device" }

// linkDevice shows a link that logs the reader in on another device. It is in the answer to a form, so no browser keeps it.
func (d *Dashboard) linkDevice(w http.ResponseWriter, r *http.Request, _ access.Person) {
	page := cmp.Or(d.configuredPage(), d.access.Page(r, root(r)))
	link, err := d.access.DeviceLink(r, page)
	if d.refused(w, r, err) {
		return
	}
	u, err := url.Parse(page)
	d.show(w, http.StatusOK, d.frame(r, "device", deviceData{link, access.DeviceLinkLife, err == nil && isOnlyLocal(u), qrCodeOf(link)}))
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
