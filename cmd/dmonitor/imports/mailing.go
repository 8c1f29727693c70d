package imports

import (
	"path"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
)

// mailing is what a command that notifies people does. Only programs that are known count as mail; all else becomes a note.
type mailing struct {
	to     []string // texts with its recipients
	strays []string // addresses in it that are neither its recipients nor its sender
	script string   // a program that is taken for mail because of its name
	other  bool     // it runs something else
}

var (
	mailers = strings.Fields(`mail mailx bsd-mailx heirloom-mailx s-nail nail mutt neomutt sendmail ssmtp msmtp exim exim4 sendemail sendEmail swaks`)
	// writers only make the text of a mail.
	writers = strings.Fields(`printf echo cat iconv recode tr sed fold fmt head cut true :`)

	mailAddress = pattern.Lazy(`[\w.+=-]+@[\w-]+(?:\.[\w-]+)*`)
	mailHeader  = pattern.Lazy(`(?i)(?:^|\\n|\n)(to|cc|bcc|from|sender|reply-to): *([^\\\n]*)`)
	chatName    = pattern.Lazy(`(?i)slack|telegram|teams|discord|matter|matrix|chat|hook|push|sms|pager|genie|signal|jabber|xmpp|voice|ticket`)
	// Options of mailers, by what their value is.
	senderOption = pattern.Lazy(`^(?:-r|-f|-F|--from|--sender|-xu|--auth-user)$`)
	textOption   = pattern.Lazy(`^(?:-s|-S|-a|-A|-e|-u|-m|-o|-xp|--[a-z-]*(?:subject|server|body|header|password))$`)
)

func isMailScript(name string) bool {
	return strings.Contains(strings.ToLower(name), "mail") && !chatName().MatchString(name)
}

// readMailing reads a command line. Expand replaces the macros in a word.
func readMailing(line string, expand func(string) string) (m mailing) {
	for _, words := range simpleCommands(line) {
		for i, w := range words {
			words[i] = expand(w)
		}
		words = slices.DeleteFunc(words, func(w string) bool { return slices.Contains(runners, path.Base(w)) })
		for len(words) > 0 && strings.Contains(words[0], "=") { // It sets a variable.
			words = words[1:]
		}
		if len(words) == 0 {
			continue
		}
		switch name := path.Base(words[0]); {
		case slices.Contains(writers, name):
			m.addHeaders(strings.Join(words[1:], "\n"))
		case slices.Contains(mailers, name):
			m.addArguments(words[1:])
		case isMailScript(name):
			m.addScript(name, words[1:])
		default:
			m.other = true
		}
	}
	return m
}

// addHeaders adds the recipients in the lines To, Cc and Bcc. Addresses in the text of a mail get nothing.
func (m *mailing) addHeaders(text string) {
	for _, h := range mailHeader().FindAllStringSubmatch(text, -1) {
		if slices.Contains([]string{"to", "cc", "bcc"}, strings.ToLower(h[1])) {
			m.to = append(m.to, h[2])
		}
	}
}

// addArguments adds the recipients among the arguments of a mailer.
func (m *mailing) addArguments(args []string) {
	for i := 0; i < len(args); i++ {
		switch a := args[i]; {
		case senderOption().MatchString(a):
			i++
		case textOption().MatchString(a) && i+1 < len(args):
			i++
			m.addHeaders(args[i])
		case !strings.HasPrefix(a, "-"):
			m.to = append(m.to, a)
		case !strings.HasPrefix(a, "-f") && !strings.HasPrefix(a, "-r") && !strings.HasPrefix(a, "--from="):
			_, value, _ := strings.Cut(a, "=")
			m.strays = append(m.strays, mailAddress().FindAllString(value+" "+a[min(2, len(a)):], 1)...)
		}
	}
}

// addScript adds the addresses among the arguments of a script, but for its sender.
func (m *mailing) addScript(name string, args []string) {
	m.script = name
	for i, a := range args {
		if !strings.HasPrefix(a, "--from=") && (i == 0 || !strings.HasSuffix(args[i-1], "-from") && args[i-1] != "--sender") {
			m.to = append(m.to, mailAddress().FindAllString(a, -1)...)
		}
	}
}

// simpleCommands splits a command line into the words of each command in it. It leaves out redirections, and evaluates nothing.
func simpleCommands(line string) (all [][]string) {
	var words []string
	for _, token := range append(shellToken().FindAllString(line, -1), ";") {
		switch {
		case strings.Contains("|;&()", token):
			all, words = append(all, words), nil
		case !redirection().MatchString(token):
			words = append(words, shellQuotes().ReplaceAllString(token, "$1$2"))
		}
	}
	return all
}

var (
	shellToken  = pattern.Lazy(`[0-9&]?[<>]+&? *[^\s|;&()]*|[|;&()]|(?:"(?:[^"\\]|\\.)*"|'[^']*'|\\.|[^\s|;&()<>])+`)
	redirection = pattern.Lazy(`^[0-9&]?[<>]`)
	shellQuotes = pattern.Lazy(`"((?:[^"\\]|\\.)*)"|'([^']*)'`)
)

// reportMailing notes what isn't converted of a command, or only guessed.
func (d *draft) reportMailing(m mailing, where, name, command string) {
	if m.other {
		d.todo(where, name, "%s notified it through %s; only mail is converted, see docs/reference/channels.md for other ways", d.tool, command)
	}
	if m.script != "" {
		d.addDifference(d.file, "command "+command, "the import takes %s for a script that sends mail, and nothing else; if it has addresses of its own, "+
			"create alert.d/ADDRESS for each", m.script)
	}
	for _, address := range m.strays {
		d.todo(d.file, "command "+command, "it also names %s; if that address got the mails, create alert.d/%[1]s", address)
	}
}
