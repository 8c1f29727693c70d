package site

import (
	"bytes"
	"encoding/json"
)

// NameFile is the file of an export that has the name of its page. All releases write it.
const NameFile = "api/v2/status.json"

// FixedFiles returns the paths of all files of a page, except the badges of its components. NameFile is the last one.
func FixedFiles() []string {
	return []string{
		Index, "history/" + Index, "updates/" + Index, "page.css", "page.js", "badge.svg", "maintenance.ics", "feed.atom", "history.atom", "history.rss",
		"api/v2/summary.json", "api/v2/components.json", "api/v2/incidents.json", "api/v2/incidents/unresolved.json",
		"api/v2/scheduled-maintenances.json", "api/v2/scheduled-maintenances/upcoming.json", "api/v2/scheduled-maintenances/active.json", NameFile,
	}
}

// NameIn returns the name of the page in a NameFile; empty if it has none.
func NameIn(data []byte) string {
	var f apiFile
	if json.Unmarshal(data, &f) != nil {
		return ""
	}
	return f.Page.ID
}

// IsBadge reports whether a file is the badge of a status page.
func IsBadge(data []byte) bool { return bytes.Contains(data, []byte(`height="20" fill="#3a414b"/>`)) }
