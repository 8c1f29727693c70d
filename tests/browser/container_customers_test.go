//go:build browser && compose

package browser

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/dmonitor/dmonitor/tests/rig"
)

var customers = []string{"acme", "baker", "cole", "dunn", "eden", "frost"}

// Forty sites of six customers take thirteen forms, and no file or shell: a list and a page for each customer, and one pause.
func TestContainerForSixCustomers(t *testing.T) {
	h := newHome(t, rig.Image(t))
	h.options = "--add-host data.iana.org:127.0.0.1 --add-host xn--bcker-gra.test:" + h.address // No registry can be asked.
	lists := map[string]string{}
	for i := range 39 {
		customer := customers[i%len(customers)]
		host := fmt.Sprintf("site%d.%s.test", i, customer)
		h.options += " --add-host " + host + ":" + h.address
		lists[customer] += h.pastedLine(i, host)
	}
	lists["baker"] += "Bäcker.test\n"
	b := newTab(t, 1280, 900, chromedp.Flag("host-resolver-rules", "MAP nas.test "+h.address), chromedp.Flag("no-proxy-server", true))
	h.run()
	rig.Until(t, "the log has a link", func() bool { return h.link() != "" })
	b.open(h.link())
	b.tap(".login button")

	for _, customer := range customers {
		b.addCustomer(customer, "Website\n\n"+lists[customer])
		b.open(h.page() + "/edit")
	}
	b.open(h.page() + "/?find=@cole")
	b.mouseHand().use("#change-found summary")
	b.tap(`#change-found a[href*="do=pause"]`)
	b.tap("#confirm")
	b.says(".done", "Paused 7 checks.")

	h.command(`(?s)xn--bcker-gra\.test/web.*\n40 checks: .*7 paused`, "checks")
	files := rig.Docker(t, "exec", h.name, "sh", "-c", "cat /etc/dmonitor/status.d/*/page")
	if n := strings.Count(files, "report: monthly"); n != len(customers) {
		t.Errorf("%d pages have a monthly mail:\n%s", n, files)
	}
	b.open(h.page() + "/expiring")
	b.allLooks("expiring")
	b.wantNoErrors()
}

// pastedLine writes an address as people do: twice, in capitals, or as a bare name.
func (h *home) pastedLine(n int, host string) string {
	shop, _ := url.Parse(h.shop) // The test has made it.
	address := "http://" + host + ":" + shop.Port()
	switch n % 5 {
	case 0:
		return address + "\n\n" + address + "/\n"
	case 1:
		return strings.ToUpper(address) + "\n"
	case 2:
		return host + "\n"
	}
	return address + "\n"
}

// addCustomer begins on a page that has a field for addresses.
func (b *tab) addCustomer(name, list string) {
	b.t.Helper()
	h := b.mouseHand()
	h.write("main textarea[name=url]", strings.ReplaceAll(list, "\n", "\r"))
	h.write("main [name=group]", name)
	b.tap("#first-check button, #editor button[value=save]")
	b.says("#list", "1 line skipped")
	b.allLooks("list-" + name)
	b.tap("#list [value=add]")
	b.says("#added", "The list is added")
	b.tap(`#added a[href*="customer-page"]`)
	h.write("#title", strings.ToUpper(name))
	h.write("#address", "owner@"+name+".test")
	b.tap("#save")
	b.says("main", "/status/"+name+"-")
}
