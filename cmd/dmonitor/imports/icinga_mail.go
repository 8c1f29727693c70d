package imports

import (
	"cmp"
	"path"
	"slices"
	"strings"
)

// mailVariable has the recipient of Icinga's own scripts for mail.
const mailVariable = "notification_useremail"

// mailing returns what the command of a notification does. Its recipient is the user, unless a variable names another one.
func (n *icinga) mailing(x *item) (m mailing) {
	program, settings := x.str("command"), []*tree{x.peek("vars")}
	if command := n.items["NotificationCommand"][program]; command != nil {
		if words := strings.Fields(strings.Join(command.get("command").texts(), " ")); len(words) > 0 {
			_, name, _, _ := findProgram(words)
			program = path.Base(name)
		}
		settings = append(settings, command.peek("vars"), command.peek("command"), command.peek("arguments"), command.peek("env"))
	}
	switch own := strings.TrimSuffix(program, ".sh"); {
	case own == "mail-host-notification" || own == "mail-service-notification":
	case isMailScript(program) || slices.Contains(mailers, program):
		m.script = program
	default:
		return mailing{other: true}
	}
	for _, t := range settings {
		if to := strings.Join(t.get(mailVariable).texts(), ","); to != "" && m.to == nil {
			m.to = []string{to}
		}
		m.strays = append(m.strays, straysIn(t)...)
	}
	return m
}

// straysIn returns the addresses among settings, but for senders, examples and the recipient.
func straysIn(t *tree) (found []string) {
	if key := strings.ToLower(t.key); key == mailVariable || key == "description" || strings.Contains(key, "from") || strings.Contains(key, "sender") ||
		secretName().MatchString(key) {
		return nil
	}
	found = mailAddress().FindAllString(t.text, -1)
	for _, kid := range t.kids {
		found = append(found, straysIn(kid)...)
	}
	return found
}

// mailedBy returns the addresses that a notification mails for a user.
func (n *icinga) mailedBy(m mailing, x, user *item) []string {
	to := strings.Replace(cmp.Or(strings.Join(m.to, ","), "$user.email$"), "$user.email$", user.str("email"), 1)
	if to == "" {
		n.todo(user.where, "User "+user.name, "has no mail address; see docs/reference/channels.md for other ways to notify people")
	}
	if to == user.str("email") {
		return n.addresses(to, user.where, "User "+user.name)
	}
	return n.addresses(to, x.where, "Notification "+strings.ReplaceAll(x.name, "!", "/"))
}
