package channels

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/access/link"
)

// ntfy publishes to a topic. The notification's id is the message's sequence id, so a message that is sent again replaces itself.
// People aren't notified of a replaced message. So a later notification is a new one, and dismisses the first.
var ntfy = service{
	example: "https://ntfy.sh/your-topic",
	keys: []key{
		{name: "token", meaning: "an access token (tk_...), for protected topics"},
		{name: "priority", meaning: "of outages: 1 to 5"},
		{name: keyAnswers, meaning: "a second topic, from which dmonitor reads who has acknowledged an outage"},
	},
	check: func(s Settings) error {
		if !ntfyTopic.MatchString(path.Base(s.URL)) || strings.Count(s.URL, "/") < 3 {
			return errors.New("url lacks the topic; want something like https://ntfy.sh/your-topic")
		}
		if a := s.Values[keyAnswers]; a != "" && (!ntfyTopic.MatchString(a) || a == path.Base(s.URL)) {
			return wrongSetting("answers", "is not a second topic on the same server, such as your-topic-answers")
		}
		if p := s.Values["priority"]; p != "" && ntfyPriority(p) == 0 {
			return wrongSetting("priority", "is not one of 1 to 5, or min, low, default, high, max")
		}
		return nil
	},
	success: []string{"id"},
	replies: []saying{{`"code":40301`, badLogin, "correct token (in a URL: https://:TOKEN@host/topic), or give its user the right to the topic with `ntfy access`"}},
	send:    sendNtfy,
	answers: readNtfy,
}

var ntfyTopic = regexp.MustCompile(`^[-_A-Za-z0-9]{1,64}$`)

// ntfyPriority returns the number of a priority, and 0 if there is no such priority.
func ntfyPriority(s string) int {
	if i := slices.Index([]string{"", "min", "low", "default", "high", "max"}, s); i > 0 {
		return i
	}
	if i, err := strconv.Atoi(s); err == nil && i >= 1 && i <= 5 {
		return i
	}
	return 0
}

// ntfyTags are the names of the signs.
var ntfyTags = map[string]string{signOver: "green_circle", signRead: "large_blue_circle", signWarning: "yellow_circle", signDown: "red_circle"}

func sendNtfy(ctx context.Context, c *call) (string, *Failure) {
	c.url = strings.TrimRight(c.url, "/")
	server, topic := path.Split(c.url)
	actions := c.ntfyActions()
	message := object{
		"topic": topic, "sequence_id": c.ID, "tags": []string{ntfyTags[c.sign()]}, "priority": 4,
		"title":   fit(c.Title, maxTitle, inBytes, asIs),
		"message": c.plain(4000, inJSON), // The server accepts 4096 bytes, and twice as many for the whole JSON.
	}
	if p := ntfyPriority(c.values["priority"]); p != 0 {
		message["priority"] = p
	}
	if c.calm() {
		message["priority"] = min(message["priority"].(int), 3)
	}
	if page := c.tap(); page != "" {
		message["click"] = page
	}
	if len(actions) > 0 {
		message["actions"] = actions
	}
	if _, f := c.do(ctx, request{url: server, header: c.bearer(), body: message}); f != nil {
		return "", f
	}
	c.ended(ctx, func(ctx context.Context, c *call, first string) *Failure {
		_, f := c.do(ctx, request{method: http.MethodPut, url: c.at(first + "/clear"), header: c.bearer()}) // Servers before 2.16 can't.
		return f
	})
	return c.reference(c.ID), nil
}

// maxNtfyActions is how many buttons a message may have.
const maxNtfyActions = 3

// ntfyActions returns the buttons of a message. The app sends the answer itself, so nobody has to open the page. The request has no token:
// everybody who reads the topic could see it.
func (c *call) ntfyActions() (all []object) {
	var runbook []object
	if to := c.Links["runbook"]; to != "" {
		runbook = []object{{"action": "view", "label": "Runbook", "url": to}}
	}
	for _, a := range c.takeButtons(maxNtfyActions - len(runbook)) {
		button := object{"action": "http", "label": a.label, "url": fromPush(a.address), "method": http.MethodPost, "clear": true}
		if c.answersHere() {
			button["url"], button["body"] = withoutLogin(c.ntfyAnswers()), a.token
		}
		all = append(all, button)
	}
	all = append(all, runbook...)
	return all
}

// fromPush marks an address, so that the node reports no success while the recipient's other outages escalate.
func fromPush(address string) string {
	if strings.Contains(address, "?") {
		return address + "&" + link.Push + "=1"
	}
	return address + "?" + link.Push + "=1"
}

// ntfySilence is how long a server may say nothing. It sends a sign of life every 45 seconds, unless it is configured otherwise.
const ntfySilence = 3 * time.Minute

// ntfyShort is how long a stream must last to count as one. Each request uses up a quota that notifications need.
const ntfyShort = 20 * time.Second

// withoutLogin removes a user and a password from an address.
func withoutLogin(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	u.User = nil
	return u.String()
}

// ntfyAnswers returns the address of the topic with the answers.
func (c *call) ntfyAnswers() string {
	server, _ := path.Split(strings.TrimRight(c.url, "/"))
	return server + c.values[keyAnswers]
}

// readNtfy reads the topics with the answers. The server keeps them for some hours, so none is lost while nobody reads.
func readNtfy(ctx context.Context, c *call, r *Reader) *Failure {
	c.values[keyAnswers] = strings.Join(r.topics, ",")
	to, began := c.ntfyAnswers()+"/json?since="+cmp.Or(r.next, "all"), time.Now()
	f := c.lines(ctx, request{method: http.MethodGet, url: to, header: c.bearer()}, ntfySilence, func(line []byte) *Failure {
		var m struct {
			ID, Event, Message string
			Time               int64
		}
		if !(answer{body: line}).read(&m) || m.Event == "" {
			return &Failure{verdict: strange, Text: "this is not a reply from ntfy; is a proxy or a login page in between?"}
		}
		r.Works()
		if m.Event != "message" {
			return nil
		}
		if _, err := r.Handle(ctx, Answer{Token: m.Message, Time: time.Unix(m.Time, 0)}); err != nil {
			return &Failure{verdict: later, Text: "an answer can't be handled now: " + c.clean(err.Error())}
		}
		r.next = m.ID
		return nil
	})
	if f == nil && ctx.Err() == nil && time.Since(began) < ntfyShort {
		return &Failure{verdict: later, Text: "the server ended the stream at once; does a proxy allow long replies?"}
	}
	return f
}
