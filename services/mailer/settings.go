package mailer

import (
	"errors"
	"strings"

	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/proc/named"
)

// errNoBus is what New returns if nothing else is wrong with the options.
var errNoBus = errors.New("a mailer needs a bus")

// CheckSettings returns what in the environment would keep a mailer from starting. It connects to nothing.
func CheckSettings(e *proc.Env) error {
	_, err := New(Options{SMTPURL: e.SMTPURL, PasswordFile: e.SMTPPassword, From: e.MailFrom})
	if errors.Is(err, errNoBus) {
		return nil
	}
	return err
}

// CheckServer returns what is wrong with the mail server in cluster.yaml, once it has its secrets. It connects to nothing.
func CheckServer(server named.MailServer) error { return checkServer(server, inClusterFile) }

// CheckPageServer is CheckServer for a status page. The caller names the key smtp_url before the error.
func CheckPageServer(server named.MailServer) error { return checkServer(server, inPageFile) }

func checkServer(server named.MailServer, keys *strings.Replacer) error {
	if _, err := smtp.New(smtp.Options{}.WithServer(server)); err != nil {
		return errors.New(keys.Replace(err.Error()))
	}
	return nil
}

// NotesOnServer returns what Microsoft would refuse about the mail server in cluster.yaml. From is the sender, if people have set one.
func NotesOnServer(server named.MailServer, from string) []string {
	notes := smtp.Notes(smtp.Options{}.WithServer(server), from)
	for i, note := range notes {
		notes[i] = strings.ReplaceAll(note, "DMONITOR_SMTP_URL", "smtp_url")
	}
	return notes
}

// NotesOnSettings is NotesOnServer for the mail server in the environment.
func NotesOnSettings(e *proc.Env) []string {
	notes := smtp.Notes(smtp.Options{URL: e.SMTPURL, PasswordFile: e.SMTPPassword}, e.MailFrom)
	for i, note := range notes {
		notes[i] = beyondVariable(note)
	}
	return notes
}
