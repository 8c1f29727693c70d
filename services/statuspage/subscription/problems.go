package subscription

import (
	"errors"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// busProblemAfter is how long the bus may fail before that is a problem of the page, too.
const busProblemAfter = 2 * time.Minute

// reporter reports the worst problem of a page's subscribers, and the mails that were given up. Neither is urgent, because neither costs
// an operator's notification.
type reporter struct {
	to      problem.Reporter
	node    Node
	page    string
	failing time.Time // since when the bus fails; zero: it doesn't
}

func (r *reporter) key() string { return "subscribers of " + r.page }

func (r *reporter) lossKey() string { return "lost mails of " + r.page }

func (r *reporter) resolve() {
	r.to.Resolve(r.key())
	r.to.Resolve(r.lossKey())
}

func (r *reporter) say(code problem.Code, what, cause, remedy string) {
	r.to.Report(r.key(), r.problem(code, what, cause, remedy))
}

func (r *reporter) problem(code problem.Code, what, cause, remedy string) events.Problem {
	return problem.New(code, events.Problem{
		Subject: r.page, Cause: cause,
		Text: "the status page " + r.page + " " + what + cause, Remedy: remedy,
	})
}

const cantSend = "can't send mail to its subscribers: "

func (r *reporter) report(s *state, err error) {
	if err != nil {
		r.reportError(err)
		return
	}
	r.failing = time.Time{}
	r.reportLoss(s.mailing.Loss)
	closed := s.list.TakesRequests(s.now)
	mistake, hasMistake := mistakeIn(r.node, s)
	switch failure := s.mailing.Failure; {
	case hasMistake:
		r.say(problem.SubscriberMailFails, cantSend, mistake.Text, mistake.Remedy)
	case failure.IsProblem(s.now) && s.mailing.LoginFails():
		r.say(problem.SubscriberMailFails, cantSend, failure.Text, failure.Remedy+". dmonitor tries again when you edit the account, and within an hour")
	case failure.IsProblem(s.now):
		r.say(problem.SubscriberMailFails, cantSend, failure.Text, failure.Remedy+". This ends with the next mail that is accepted; subscribe to try it")
	case refusal.Is(closed, refusal.Busy):
		r.say(problem.SubscriptionsClosed, "takes no new subscribers: ", closed.Error(),
			"if somebody abuses the form, block them at your proxy. The form opens again as the requests expire")
	case closed != nil:
		r.say(problem.SubscriptionsClosed, "takes no new subscribers: ", closed.Error(),
			"remove some with dmonitor subscribers, or move to a mailing list")
	default:
		r.to.Resolve(r.key())
	}
}

func (r *reporter) reportLoss(l subscriber.Loss) {
	if l.Mails == 0 {
		r.to.Resolve(r.lossKey())
		return
	}
	why := ", which waited too long"
	remedy := "write a new update if people must know. If the list takes too long, raise mails_per_minute"
	if l.Reply != "" {
		why = ". The last reply: " + l.Reply
		remedy = "if that reply is about your sender or quota, correct it at your provider"
	}
	cause := events.Count(l.Mails, "mail") + " to its subscribers" + why
	r.to.Report(r.lossKey(), r.problem(problem.SubscriberMailLost, "has given up ", cause, remedy+". This ends after three days"))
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
