package channels

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
)

// ReadsReplies reports whether a recipient of the channels call and twilio can acknowledge by SMS. A name as the sender can't receive any.
// An SMS must ask for it, or be somebody's step: many numbers can't receive either, and a reply that is lost looks like one that has worked.
func ReadsReplies(channel string, s Settings) bool {
	v := trimmed(s).Values
	receives := strings.HasPrefix(v["from"], "+") || isMessagingService(v["from"]) || strings.Trim(v["from"], "0123456789") == ""
	return receives && (channel == "twilio" && v[keyAnswers] == "sms" || channel == phone.Channel && v[keyAnswers] != "no")
}

// AsStep returns the settings of a recipient that is somebody's step. Its SMS has a code unless its file says no: a reply stops her next steps.
func AsStep(channel string, values map[string]string) map[string]string {
	if channel != "twilio" || values[keyAnswers] != "" {
		return values
	}
	with := map[string]string{}
	maps.Copy(with, values)
	with[keyAnswers] = "sms"
	return with
}

// isMessagingService tells the SID of a messaging service from a sender's name, which has 11 characters at most.
func isMessagingService(from string) bool { return strings.HasPrefix(from, "MG") && len(from) > 11 }

// SamePhone reports whether the settings of two recipients of the channels call and twilio have the same number.
func SamePhone(a, b Settings) bool { return number(a.Values["to"]) == number(b.Values["to"]) }

// number returns a phone number as Twilio writes it.
func number(s string) string {
	return strings.Map(func(r rune) rune {
		if r == '+' || '0' <= r && r <= '9' {
			return r
		}
		return -1
	}, s)
}

// sms is a message in Twilio's list.
type sms struct {
	SID, From, Body, Direction string
	Created                    string `json:"date_created"`
}

// readReplies reads the newest messages that the recipient's own number has sent, once.
func readReplies(ctx context.Context, c *call, r *Reader) *Failure {
	own := number(c.values["to"])
	query := []string{"From", own, "DateSent>", r.Now().Add(-phone.RepliesFor).UTC().Format(time.RFC3339), "PageSize", "50"}
	if from := c.values["from"]; !isMessagingService(from) {
		query = append(query, "To", number(from))
	}
	list := c.toTwilio("Messages", nil, query...)
	list.most = maxLine
	a, f := c.do(ctx, list)
	if f != nil {
		return f
	}
	var page struct{ Messages []sms }
	if !a.read(&page) {
		return &Failure{verdict: later, Text: "the list of messages is not as Twilio writes it"}
	}
	ctx, done := lingering(ctx)
	defer done()
	for _, m := range slices.Backward(page.Messages) {
		at, err := time.Parse(time.RFC1123Z, m.Created)
		if err != nil || m.Direction != "inbound" || m.From != own || strings.Contains(r.next, m.SID+" ") {
			continue
		}
		if ctx.Err() != nil {
			return nil
		}
		if err := c.takeReply(ctx, r, Answer{Token: m.Body, ID: m.SID, Time: at}); err != nil {
			return &Failure{verdict: later, Text: "a reply can't be stored: " + c.clean(err.Error())}
		}
		r.next += m.SID + " "
	}
	r.Works()
	return nil
}

// replyTime limits the handling of one reply, with our response. It is shorter than the time that a process has to stop.
const replyTime = 14 * time.Second

// lingering returns a context that ends replyTime after ctx. A reader is stopped as soon as nothing is left to acknowledge, and replaced when
// the phone gets a message of another recipient. It still finishes its list: the next reader wouldn't send a missing response, and would
// take a repeated OK for a reply to the next SMS.
func lingering(ctx context.Context) (context.Context, context.CancelFunc) {
	longer, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() { time.AfterFunc(replyTime, cancel) })
	return longer, func() {
		stop()
		cancel()
	}
}

// takeReply handles a reply and sends the response.
func (c *call) takeReply(ctx context.Context, r *Reader, got Answer) error {
	ctx, cancel := context.WithTimeout(ctx, replyTime)
	defer cancel()
	response, err := r.Handle(ctx, got)
	if err == nil && response != "" {
		_, _ = c.sendSMS(ctx, cheap.Replace(response)) // The reply has had its effect, and a second attempt might be a second SMS.
	}
	return err
}
