package channels

import (
	"cmp"
	"context"
	"encoding/json"
	"regexp"
	"time"
)

const (
	slackQueue = 64              // presses that wait to be stored
	slackGrace = 3 * time.Second // for the replies to them, once this node must stop listening
)

// slackPress is a press of one of our buttons.
type slackPress struct {
	Answer
	user, channel string // Slack's ids
}

// parseSlackPress reads the payload of an envelope, and reports whether it is a press of one of our buttons.
func parseSlackPress(payload []byte, now time.Time) (p slackPress, ok bool) {
	var says struct {
		Type    string
		User    struct{ ID, Name, Username string }
		Channel struct{ ID string }
		Actions []struct {
			ID    string `json:"action_id"`
			Value string
		}
	}
	if json.Unmarshal(payload, &says) != nil || says.Type != "block_actions" || len(says.Actions) == 0 {
		return p, false
	}
	button := says.Actions[0]
	p = slackPress{
		user: says.User.ID, channel: says.Channel.ID,
		Token: button.Value, By: cmp.Or(says.User.Name, says.User.Username, says.User.ID), Time: now,
	}
	if button.ID == slackRemind {
		p.For = time.Hour
	}
	return p, button.ID == slackAcknowledge || button.ID == slackRemind
}

// readSlack handles the presses that come through one connection. Slack wants each confirmed within 3 s, and storing one may take longer.
// So the socket confirms at once, and the person gets a reply when the result is known.
func readSlack(ctx context.Context, c *call, r *Reader) *Failure {
	socket, f := c.dialSlack(ctx, r)
	if f != nil {
		return f
	}
	// Without a majority the lease ends, and with it ctx. People must still learn that their presses have failed.
	replying, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	stop := context.AfterFunc(ctx, func() { time.AfterFunc(slackGrace, cancel) })
	defer stop()

	listening, hangUp := context.WithCancel(ctx)
	defer hangUp()
	presses := make(chan slackPress, slackQueue)
	go func() {
		defer close(presses)
		f = socket.listen(listening, presses)
	}()
	for p := range presses {
		reply, err := r.Handle(ctx, p.Answer)
		if err != nil {
			reply = "That failed: dmonitor can't store it right now. Press the button again later."
		}
		c.replyInSlack(replying, p, reply)
	}
	return f
}

// replyInSlack shows a text to the person who has pressed a button, and to nobody else.
func (c *call) replyInSlack(ctx context.Context, p slackPress, text string) {
	ctx, cancel := context.WithTimeout(ctx, slackPatience)
	defer cancel()
	body := object{"channel": p.channel, "user": p.user, "text": entities.Replace(text)}
	_, _ = c.slackAPI(ctx, "chat.postEphemeral", "token", body) // The press counts without it.
}

var slackAppID = regexp.MustCompile(`^xapp-\d+-A[A-Z0-9]+-`)

// slackApp returns what all app-level tokens of an app have in common.
func slackApp(token string) string { return cmp.Or(slackAppID.FindString(token), token) }
