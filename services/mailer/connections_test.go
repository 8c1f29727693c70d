package mailer

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/services/mailer/batch"
)

// Otherwise a mail that was begun beside slow ones would wait for them all the same.
func TestEachMailThatBeginsGetsAConnection(t *testing.T) {
	t.Parallel()
	if smtp.UsualConnections < batch.Quick {
		t.Errorf("%d quick mails have only %d connections", batch.Quick, smtp.UsualConnections)
	}
	if smtp.MostConnections < batch.Mails {
		t.Errorf("%d mails have only %d connections", batch.Mails, smtp.MostConnections)
	}
	if smtp.Slow > batch.Slow {
		t.Errorf("a mail is slow after %v, but its connection only after %v", batch.Slow, smtp.Slow)
	}
}
