package imports

import "testing"

func nagiosMails(line string, contact ...string) string {
	return nagiosPing("contacts eve") + define("command", "command_name notify-by-email", "command_line "+line) +
		define("contact", append([]string{"contact_name eve", "email eve@example.com", "service_notification_commands notify-by-email!arg@example.com"}, contact...)...)
}

func icingaMails(command, variable string) string {
	return `Object 'web' of type 'Host':
  * address = "192.0.2.1"
  * check_command = "tcp"
Object 'tcp' of type 'CheckCommand':
  * command = [ "/usr/lib/nagios/plugins/check_tcp", "-H", "$address$", "-p", "22" ]
Object 'by-mail' of type 'NotificationCommand':
  * command = [ "/etc/icinga2/scripts/` + command + `" ]
  * vars
    * notification_useremail = "$user.email$"
Object 'web!mail' of type 'Notification':
  * command = "by-mail"
  * host_name = "web"
  * users = [ "eve" ]
  * vars
    * ` + variable + `
Object 'eve' of type 'User':
  * email = "eve@example.com"
`
}

// Whoever a command mails is a recipient. What else it does, and what is only guessed, is in the notes.
func TestCommandsThatNotify(t *testing.T) {
	t.Parallel()
	const text = `/usr/bin/printf "%b" "Host: $HOSTNAME$ (ask help@example.com; a|b)\n" | `
	const eve, noc, own = "alert.d/eve@example.com", "alert.d/noc@example.com", "mail-host-notification.sh"
	mustKeep(t, map[string]kept{
		"the usual command":   {"nagios", nagiosMails(text + `/usr/bin/mail -s "** $HOSTNAME$ **" $CONTACTEMAIL$ >/dev/null 2>&1`), []string{eve, "!help@", "!todo", "!look"}},
		"a second address":    {"nagios", nagiosMails(text + `mail -s a -r from@example.com $CONTACTEMAIL$ noc@example.com`), []string{eve, noc, "!from@", "!todo"}},
		"a copy":              {"nagios", nagiosMails(text + `mailx -c noc@example.com,b@example.com "$CONTACTEMAIL$"`), []string{eve, noc, "alert.d/b@"}},
		"only a fixed one":    {"nagios", nagiosMails(text + `mail -s a noc@example.com`), []string{"!" + eve, noc, "!todo"}},
		"a header":            {"nagios", nagiosMails(`printf "From: from@example.com\nTo: $CONTACTEMAIL$\nBcc: noc@example.com\n\na" | sendmail -t`), []string{eve, noc, "!from@"}},
		"an argument":         {"nagios", nagiosMails(text+`mail $ARG1$ $CONTACTADDRESS1$`, "address1 noc@example.com"), []string{"alert.d/arg@", noc, "!" + eve}},
		"an unknown macro":    {"nagios", nagiosMails(text + `mail $CONTACTEMAIL$ $ADMINEMAIL$`), []string{eve, "$ADMINEMAIL$ is no mail address"}},
		"an unknown option":   {"nagios", nagiosMails(text + `mail --copy=noc@example.com $CONTACTEMAIL$`), []string{eve, "it also names noc@example.com"}},
		"a chat":              {"nagios", nagiosMails(`/usr/local/bin/slack.sh $CONTACTEMAIL$ a`), []string{"contact eve: Nagios notified it through notify-by-email"}},
		"mail, and then chat": {"nagios", nagiosMails(text + `mail $CONTACTEMAIL$ && curl -d a https://chat.test/hunter2`), []string{eve, "notified it through", "!hunter2"}},
		"a script":            {"nagios", nagiosMails(`php /opt/html-mail.php --from from@example.com`), []string{eve, "takes html-mail.php for a script", "!from@"}},

		"Icinga's own script":   {"icinga", icingaMails(own, `notification_from = "from@example.com"`), []string{eve, "!from@", "!todo", "!look"}},
		"another recipient":     {"icinga", icingaMails(own, `notification_useremail = "noc@example.com"`), []string{"!" + eve, noc, "!todo", "!look"}},
		"an address beside":     {"icinga", icingaMails(own, `copy = "noc@example.com"`), []string{eve, "it also names noc@example.com"}},
		"a chat with that name": {"icinga", icingaMails("telegram.sh", `a = "b"`), []string{"!" + eve, "Icinga notified it through by-mail"}},
		"a script in Icinga":    {"icinga", icingaMails("fancy-mail.py", `a = "b"`), []string{eve, "takes fancy-mail.py for a script"}},
	})
}

// A secret that can't go to secrets.d makes its file secret, and is in no note.
func TestSecretsThatStay(t *testing.T) {
	t.Parallel()
	for _, condition := range []string{"[BODY].api_key == pat(hunter2*)", "[NEWS].token == hunter2"} {
		r, err := imported(Options{}, "gatus", `endpoints: [{name: a, url: "https://a.test", conditions: ["`+condition+`"]}]`)
		if err != nil || len(r.Look)+len(r.Todo) != 1 {
			t.Errorf("%s: want one note:\n%s", condition, everything(r, err))
		}
		mustHideSecrets(t, r)
	}
	mustKeep(t, map[string]kept{"harmless values stay": {
		"gatus", `endpoints: [{name: a, url: "https://a.test", headers: {X-Env: production, Accept: "a/b;v=12"}, conditions: ["[BODY].session == active"]}]`,
		[]string{"!secret"},
	}})
}
