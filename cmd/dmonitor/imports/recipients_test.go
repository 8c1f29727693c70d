package imports

import "testing"

// A check of which nobody was notified on purpose gets recipients: none. One whose recipients are lost needs somebody.
func TestChecksWithoutRecipients(t *testing.T) {
	t.Parallel()
	const (
		none, lacking = "recipients: none", "db: the check is written, but has no recipients"
		db            = "Object 'db' of type 'Host':\n  * address = \"192.0.2.2\"\n  * check_command = \"tcp\"\n"
		periods       = "Object 'never' of type 'TimePeriod':\n  * ranges\nObject 'xmas' of type 'TimePeriod':\n  * ranges\n    * december 24 = \"00:00-24:00\"\n"
		tcp           = "Object 'tcp' of type 'CheckCommand':\n  * command = [ \"check_tcp\", \"-H\", \"$address$\", \"-p\", \"22\" ]\n"
		never         = `period = "never"`
	)
	list := icingaMails("mail-host-notification.sh", `a = "b"`) + periods + db
	notification := func(command, setting string) string {
		return "Object 'db!" + command + "' of type 'Notification':\n  * command = \"" + command + "\"\n  * host_name = \"db\"\n  * users = [ \"eve\" ]\n  * " + setting + "\n"
	}
	chat := notification("chat", "interval = 60")
	muted, lost := []string{none, "!" + lacking}, []string{"!" + none, lacking, `"operator: true"`}
	mustKeep(t, map[string]kept{
		"no notification":          {"icinga", list, muted},
		"at no time":               {"icinga", list + notification("by-mail", never), muted},
		"of no problem":            {"icinga", list + notification("by-mail", `types = [ "Recovery" ]`), muted},
		"only a chat":              {"icinga", list + chat, lost},
		"a chat, and never a mail": {"icinga", list + chat + notification("by-mail", never), lost},
		"on a single date":         {"icinga", list + notification("by-mail", `period = "xmas"`), []string{"!" + none, "!" + lacking}},
		"no recipient at all":      {"icinga", db + tcp, []string{"!" + none, "!operator", "until you create files in alert.d"}},
	})
}

// Only operators are notified of a check without a verdict. The notes name who else was, and say if there is no operator.
func TestWhoHeardOfUnknown(t *testing.T) {
	t.Parallel()
	const bob, ann, nobody = "bob@example.com: Nagios notified it of UNKNOWN", "ann@example.com: Icinga notified it of UNKNOWN", "no recipient is an operator"
	db := define("host", "host_name db", "address 192.0.2.3", "check_command alive", "contacts bob")
	service := func(options string) string {
		return nagiosBase + db + define("service", "host_name db", "service_description Ping", "check_command alive", "contacts bob", "notification_options "+options)
	}
	other := "\nObject 'db' of type 'Host':\n  * address = \"192.0.2.2\"\n  * check_command = \"ssh\"\n"
	mustKeep(t, map[string]kept{
		"a team":                 {"nagios", service("u,c"), []string{bob, nobody}},
		"of nothing else":        {"nagios", service("u"), []string{bob}},
		"not of that":            {"nagios", service("w,c"), []string{"!UNKNOWN", nobody}},
		"a host is unreachable":  {"nagios", nagiosBase + db, []string{"!UNKNOWN"}},
		"an operator still does": {"nagios", nagiosSSH(), []string{"!UNKNOWN", "!" + nobody}},
		"in Icinga":              {"icinga", icingaService(`* states = [ "Critical", "Unknown" ]`) + other, []string{ann, nobody}},
		"not in Icinga":          {"icinga", icingaService(`* states = [ "Critical" ]`) + other, []string{"!UNKNOWN"}},
	})
}
