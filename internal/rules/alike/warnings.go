package alike

import "strings"

// ownCertificate is how dmonitor's plugins name the certificate that they show.
const ownCertificate = "this node's client certificate "

// OwnWarning returns what a plugin's warning says about the client certificate of the node that ran it. All checks that use the
// certificate have that warning. It is empty if the warning is also about the host: then the plugin says that first.
func OwnWarning(output string) string {
	line, _, _ := strings.Cut(output, "\n")
	first, _, _ := strings.Cut(line, "; ")
	if !strings.Contains(first, ownCertificate) {
		return ""
	}
	return strings.Replace(strings.TrimPrefix(first, "WARNING "), ownCertificate, "the node's client certificate ", 1)
}
