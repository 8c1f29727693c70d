package events

import "strings"

// secretLetters has the short options with which plugins of Nagios take a password or a community. Plugins without letters use
// usualLetters for something else. Without a plugin, the arguments are any text.
var secretLetters = map[string]string{
	"http": "ab", "https": "ab", "curl": "ab", "ldap": "P", "ldaps": "P", "smtp": "P", "nt": "s",
	"snmp": "CAX", "ifstatus": "CAX", "ifoperstatus": "CAX", "hpjd": "C",
	"mysql": "p", "mysql_query": "p", "pgsql": "p", "radius": "p", "disk_smb": "p",
	"": "", "by_ssh": "", "disk": "", "ping": "", "procs": "",
}

// Most other plugins take a password or a community with one of these options.
const (
	usualLetters     = "pPC"
	usualSNMPLetters = "pPCAXx"
)

// isSecretLetter reports whether the value of a plugin's short option looks like a secret.
func isSecretLetter(plugin, letter, value string) bool {
	letters, known := secretLetters[originalName(plugin)]
	looksPlain := secretPatterns().plain.MatchString(value)
	switch {
	case plugin == "mysql" && letter == "p": // For the included plugin, that is the port.
		return !looksPlain
	case known:
		return strings.Contains(letters, letter)
	case strings.Contains(plugin, "snmp"):
		return strings.Contains(usualSNMPLetters, letter) && !looksPlain
	default:
		return strings.Contains(usualLetters, letter) && !looksPlain
	}
}

// originalName returns the name that a plugin had before the import made it unique: nagios-mysql-2 was mysql.
func originalName(plugin string) string {
	plugin = strings.TrimPrefix(plugin, "nagios-")
	if name, numbered := strings.CutSuffix(strings.TrimRight(plugin, "0123456789"), "-"); numbered {
		return name
	}
	return plugin
}
