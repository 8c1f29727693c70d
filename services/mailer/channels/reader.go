package channels

import (
	"bufio"
	"context"
	"io"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// keyAnswers is the setting with which messages get buttons whose answers a Reader reads.
const keyAnswers = "answers"

// Answer is what a service says when somebody has pressed a button of a message.
type Answer struct {
	Token string // events.Subject.Answer of the outage, or anything else: somebody may have forged it
	ID    string // the service's name for a reply by SMS
	By    string // who pressed it, if the service says so
	Time  time.Time
	For   time.Duration // "Remind me": the acknowledgement ends after this time; 0: it doesn't
}

// Reader reads the answers to the notifications of a channel from its service. One goroutine at a time may use it.
type Reader struct {
	// Source identifies where the answers come from. Recipients with the same source need only one Reader. It contains secrets.
	Source string
	// Login is like Source, but the same for readers that can be joined: they differ at most in their topic.
	Login string
	// SMS is set if the answers are replies by SMS. Then Answer.Token is their text, and Read returns at once.
	SMS bool
	// Now returns the time, by which old replies are left out.
	Now func() time.Time
	// Works is called whenever the service can be read.
	Works func()
	// Shared is called instead while another connection gets some of the answers.
	Shared func()
	// Handle is called for each answer. It returns what the person shall read, if the service can show it, or an error if the answer must be
	// handled later.
	Handle func(context.Context, Answer) (reply string, err error)

	channel, recipient string
	settings           Settings
	topics             []string      // the values of keyAnswers, sorted
	next               string        // where to continue, or which replies are handled
	ping               time.Duration // see slackPing
}

// NewReader returns a reader for a recipient; nil if its settings don't ask for one, or are wrong.
func NewReader(channel, recipient string, s Settings) *Reader {
	v, ok := services()[channel]
	s = trimmed(s)
	if ReadsReplies(channel, s) && Validate(channel, s) == nil { // A person's calls and SMS share a reader.
		login := strings.Join([]string{"twilio", s.URL, s.Values["account"], s.Values["token"], s.Values["from"], number(s.Values["to"])}, " ")
		return &Reader{Source: login, Login: login, SMS: true, Now: time.Now, channel: channel, recipient: recipient, settings: s}
	}
	if to := s.Values[keyAnswers]; !ok || v.answers == nil || to == "" || to == "no" || channel == "twilio" || Validate(channel, s) != nil {
		return nil
	}
	if channel == "slack" { // Slack gives a press to any one connection of an app, so all recipients of an app share a reader.
		login := strings.Join([]string{channel, strings.TrimRight(s.URL, "/"), slackApp(s.Values[keyAnswers])}, " ")
		tokens := s.Values[keyAnswers] + " " + s.Values["token"] // If one of them changes, it is another source.
		return &Reader{
			Source: login + " " + tokens, Login: login, Now: time.Now, channel: channel, recipient: recipient, settings: s, topics: []string{tokens}, ping: slackPing,
		}
	}
	server := s.URL
	if channel == "ntfy" {
		server, _ = path.Split(strings.TrimRight(s.URL, "/"))
	}
	login := strings.Join([]string{channel, server, s.Values["token"]}, " ")
	return &Reader{
		Source: login + " " + s.Values[keyAnswers], Login: login, channel: channel, recipient: recipient, settings: s, topics: []string{s.Values[keyAnswers]},
	}
}

// Join makes a reader read the answers of another one with the same Login, too, in the same stream. Call it before Read. The service
// refuses the whole stream if the login may not read one of its topics.
func (r *Reader) Join(other *Reader) {
	r.topics = slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.topics, other.topics))))
	r.Source = r.Login + " " + strings.Join(r.topics, ",")
}

// Joined reports whether the reader has several topics.
func (r *Reader) Joined() bool { return r.channel == "ntfy" && len(r.topics) > 1 }

// Server is the function Server for the reader's recipient.
func (r *Reader) Server() string { return Server(r.channel, r.settings) }

// Read reads answers until the service ends the connection, ctx ends or something fails. Then call it again: it continues where it was.
func (r *Reader) Read(ctx context.Context) *Failure {
	v := services()[r.channel]
	c := newCall(&v, trimmed(r.settings), events.Notification{Recipient: r.recipient})
	defer c.client.CloseIdleConnections()
	return v.answers(ctx, c, r)
}

// maxLine limits a line of a stream, in bytes.
const maxLine = 1 << 20

// lines requests a stream, and calls handle for each line, until the stream ends or handle fails. It gives up when nothing comes for so
// long.
func (c *call) lines(ctx context.Context, r request, silence time.Duration, handle func([]byte) *Failure) *Failure {
	quiet, cancel := context.WithCancel(ctx)
	defer cancel()
	timer := time.AfterFunc(silence, cancel)
	defer timer.Stop()
	req, err := r.http(quiet)
	if err != nil { // Its text may contain the URL.
		return &Failure{Fault: Misconfigured, verdict: badSetting, Text: "url and settings make no valid request; correct " + file(c.Notification)}
	}
	resp, err := c.client.Do(req)
	if err == nil {
		defer resp.Body.Close()
		if resp.StatusCode/100 != 2 {
			a := answer{status: resp.StatusCode, header: resp.Header}
			a.body, _ = io.ReadAll(io.LimitReader(resp.Body, maxReply)) // The beginning is enough.
			v, todo := c.service.judge(a)
			return c.failure(v, todo, a)
		}
		all := bufio.NewScanner(resp.Body)
		all.Buffer(nil, maxLine)
		for all.Scan() {
			timer.Reset(silence)
			if f := handle(all.Bytes()); f != nil {
				return f
			}
		}
		err = all.Err()
	}
	switch {
	case ctx.Err() != nil || err == nil:
		return nil
	case quiet.Err() != nil:
		return &Failure{verdict: later, Text: "no reply in time"}
	default:
		return c.unanswered(ctx, err)
	}
}
