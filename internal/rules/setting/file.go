package setting

import "github.com/dmonitor/dmonitor/pkg/events"

// File returns the path of a file about a host, relative to the configuration folder. If the host has the file from a group, it is in that
// group's folder.
func File(host, group, name string) string {
	if group != "" {
		return "groups.d/" + group + "/" + name
	}
	return "hosts.d/" + host + "/" + name
}

// FileOf returns the path of a check's file. It is empty for a check from the web page or the API, which has none.
func FileOf(d *events.Definition) string {
	if d.Stored() {
		return ""
	}
	return File(d.Host, d.Group, d.Test)
}
