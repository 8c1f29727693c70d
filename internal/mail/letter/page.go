package letter

import (
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// PageOf returns the address of a check on dmonitor's page, or of its host if the check has no test. page is the address of the
// whole page. The result is empty without a page, or for an odd name.
func PageOf(page string, c events.Check) string {
	page = strings.TrimSuffix(page, "/")
	switch {
	case page == "":
		return ""
	case c.Validate() == nil:
		return page + "/check/" + c.String()
	case c.Test == "" && events.ValidateHost(c.Host) == nil:
		return page + "/host/" + c.Host
	default:
		return ""
	}
}

// pageOfAll returns the address of the host that all these outages are about, or else of the overview.
func pageOfAll(page string, lines []*outageLine) string {
	host, _, _ := strings.Cut(lines[0].check, "/")
	for _, x := range lines {
		if h, _, _ := strings.Cut(x.check, "/"); h != host {
			return overview(page)
		}
	}
	if of := PageOf(page, events.Check{Host: host}); of != "" {
		return of
	}
	return overview(page)
}

func overview(page string) string {
	if page == "" {
		return ""
	}
	return strings.TrimSuffix(page, "/") + "/"
}
