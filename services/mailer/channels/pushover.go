package channels

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// pushover repeats a message of priority 2 until somebody confirms it, or its outage has ended. Each such message is a siren of its
// own, so it is tagged with the keys of its incidents, and the end cancels all messages with the tag.
var pushover = service{
	url:     "https://api.pushover.net",
	example: "https://api.pushover.net",
	keys: []key{
		{"token", true, "the API token of an application, from pushover.net"},
		{"user", true, "the user key, or the key of a group, from pushover.net"},
		{"priority", false, "of outages: -2 to 2; 2 repeats the sound until somebody confirms the message"},
		{"device", false, "one of the user's devices"},
		{"sound", false, "the name of a sound"},
	},
	check:   func(s Settings) error { return between(s, "priority", -2, 2) },
	success: []string{"status=1"},
	replies: []saying{
		{"application token", badLogin, ""},
		{"user identifier", badSetting, "correct the key in user"},
		{"message cannot be blank", unreadable, ""},
	},
	send: sendPushover,
}

const (
	emergency = 2   // the priority that repeats the sound
	shortTags = 200 // bytes of tags in a message that Pushover has refused once
)

func sendPushover(ctx context.Context, c *call) (reference string, f *Failure) {
	message := c.pushoverMessage()
	chain := []step{{name: c.ID, do: func(ctx context.Context) *Failure {
		a, f := c.do(ctx, message)
		var says struct{ Receipt string }
		a.read(&says)
		reference = c.reference(says.Receipt)
		return f
	}}}
	token := form("token", c.values["token"])
	for _, i := range c.incidents() {
		if i.Ends && (i.Previous != "" || c.values["priority"] == strconv.Itoa(emergency)) { // Only a siren has a reference.
			cancel := c.step(i.Notices, i.key, request{url: c.at("1/receipts/cancel_by_tag/" + pushoverTag(i.key) + ".json"), body: token})
			chain = append(chain, onlyTemporary(cancel))
		}
	}
	if f := c.run(ctx, 1, [][]step{chain}); f != nil {
		return "", f
	}
	c.ended(ctx, func(ctx context.Context, c *call, receipt string) *Failure { // A siren that an earlier release has started may have no tag.
		_, f := c.do(ctx, request{url: c.at("1/receipts/" + receipt + "/cancel.json"), body: token})
		return f
	})
	return reference, nil
}

// onlyTemporary returns a step that fails only if another attempt may succeed.
func onlyTemporary(s step) step {
	return step{s.name, func(ctx context.Context) *Failure {
		if f := s.do(ctx); f != nil && f.verdict == later {
			return f
		}
		return nil
	}}
}

func (c *call) pushoverMessage() request {
	priority := c.priority(1, 0)
	if !slices.ContainsFunc(c.Subjects, func(s events.Subject) bool { return !s.Ends && !s.Acknowledged }) {
		priority = min(priority, emergency-1) // Somebody is up already.
	}
	message := form(
		"token", c.values["token"], "user", c.values["user"], "device", c.values["device"], "sound", c.values["sound"],
		"title", fit(c.Title, maxTitle, inCharacters, asIs), "message", c.plainWithRunbook(1024, inCharacters), "priority", strconv.Itoa(priority),
	)
	if page := c.tap(); page != "" && len(page) <= 512 {
		message.Set("url", page)
	}
	if priority == emergency {
		message.Set("retry", "60")
		message.Set("expire", "10800") // three hours, the longest that is possible
		message.Set("tags", c.pushoverTags())
	}
	return request{url: c.at("1/messages.json"), body: message}
}

// pushoverTags lists the incidents that are open.
func (c *call) pushoverTags() string {
	tags := ""
	for _, i := range c.incidents() {
		if more := tags + "," + pushoverTag(i.key); !i.Ends && (!c.titleOnly || len(more) <= shortTags) {
			tags = more
		}
	}
	return strings.TrimPrefix(tags, ",")
}

var plainTag = regexp.MustCompile(`^[-_A-Za-z0-9]{1,64}$`)

// pushoverTag returns the key of an incident in a form that can be part of a list, and of a path.
func pushoverTag(key string) string {
	if plainTag.MatchString(key) {
		return key
	}
	sum := sha256.Sum256([]byte(key))
	return hex.EncodeToString(sum[:8])
}
