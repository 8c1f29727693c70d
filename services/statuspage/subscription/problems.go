package subscription

import (
	"errors"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/problem"
	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// busProblemAfter is how long the bus may fail before that is a problem of the page, too.
const busProblemAfter = 2 * time.Minute

// reporter reports the worst problem of a page's subscribers. None is urgent, because none costs an operator's notification.
type reporter struct {
	to      smtp.Reporter
	node    Node
	page    string
	failing time.Time // since when the bus fails; zero: it doesn't
}

func (r *reporter) key() string { return "subscribers of " + r.page }

func (r *reporter) resolve() { r.to.Resolve(r.key()) }

func (r *reporter) say(code problem.Code, what, cause, remedy string) {
	r.to.Report(r.key(), problem.New(code, events.Problem{
		Subject: r.page, Cause: cause,
		Text: "the status page " + r.page + " " + what + cause, Remedy: remedy,
	}))
}

const cantSend = "can't send mail to its subscribers: "

func (r *reporter) report(s *state, err error) {
	if err != nil {
		r.reportError(err)
		return
	}
	r.failing = time.Time{}
	closed := s.list.TakesRequests(s.now)
	mistake, hasMistake := mistakeIn(r.node, s)
	switch failure := s.mailing.Failure; {
	case hasMistake:
		r.say(problem.SubscriberMailFails, cantSend, mistake.Text, mistake.Remedy)
	case failure.IsProblem(s.now):
		r.say(problem.SubscriberMailFails, cantSend, failure.Text, failure.Remedy+". This ends with the next mail that is accepted; subscribe to try it")
	case s.mailing.Loss.Mails > 0:
		r.say(problem.SubscriberMailLost, "has given up ", events.Count(s.mailing.Loss.Mails, "mail")+" to its subscribers, which waited too long",
			"raise mails_per_minute, or the quota of its mail account. This ends after three days")
	case refusal.Is(closed, refusal.Busy):
		r.say(problem.SubscriptionsClosed, "takes no new subscribers: ", closed.Error(),
			"if somebody abuses the form, block them at your proxy. The form opens again as the requests expire")
	case closed != nil:
		r.say(problem.SubscriptionsClosed, "takes no new subscribers: ", closed.Error(),
			"remove some with dmonitor subscribers, or move to a mailing list")
	default:
		r.resolve()
	}
}

func (r *reporter) reportError(err error) {
	switch {
	case errors.Is(err, store.ErrListKey):
		r.say(problem.SubscriberMailFails, cantSend, err.Error(),
			"add that key to cluster.key on every node, as the second line. If it is lost, run: dmonitor subscribers "+r.page+" --remove-all --yes")
	case r.failing.IsZero():
		r.failing = time.Now()
	case time.Since(r.failing) > busProblemAfter:
		r.say(problem.SubscriberMailWaits, cantSend, err.Error(), "are more than half of the nodes up? The mails wait, and the node tries again by itself")
	}
}
