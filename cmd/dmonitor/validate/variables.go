package validate

import (
	"errors"
	"io/fs"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/services/mailer"
	"github.com/dmonitor/dmonitor/services/prober"
)

// Variables returns what in the environment would keep a node from starting, and what it would ignore. It is for a place that lacks the
// node's files, such as a job before the pods of a node exist. So it assumes that these files and a cluster key will be there.
func Variables(e proc.Env) error {
	ring, err := key.Parse("a made-up key", []byte(key.New()))
	if err != nil {
		return err
	}
	e.BusCreds = ""
	mail := mailer.CheckSettings(&e)
	if errors.Is(mail, fs.ErrNotExist) { // The file with the password is read last, so only the sender is left to check.
		mail = mailer.CheckSettings(&proc.Env{MailFrom: e.MailFrom})
	}
	return errors.Join(errors.Join(e.PageMistakes()...), mail, prober.CheckSettings(&e), e.CheckStart(nil, ring))
}
