package channels

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	mentions "github.com/dmonitor/dmonitor/internal/rules/oncall/mention"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// keyMention is the setting that lists whom a message mentions. Send mentions only the ids of members in it: see Mentioning.
const keyMention = "mention"

// maxMentions limits the mentions in one message, so that its text keeps enough room.
const maxMentions = 30

// isMemberID reports whether a text is Slack's id for a person.
var isMemberID = regexp.MustCompile(`^[UW][A-Z0-9]{1,20}$`).MatchString

func mentionList(values map[string]string) []string {
	return strings.Fields(strings.ReplaceAll(values[keyMention], ",", " "))
}

func memberIDs(values map[string]string) []string {
	return slices.DeleteFunc(mentionList(values), func(s string) bool { return !isMemberID(s) })
}

func checkMention(s Settings) error {
	for _, who := range mentionList(s.Values) {
		if !isMemberID(who) && !mentions.IsTarget(who) {
			return wrongSetting("mention", "names neither a rota nor a person; write rota/NAME, person/NAME, a mail address, or a member's id such as U0123456789")
		}
	}
	return nil
}

// CanMention reports whether an included channel has the setting mention.
func CanMention(channel string) bool { return channel == "slack" }

// MentionTargets returns the rotas, people and mail addresses that a recipient mentions; nothing if its settings are wrong.
func MentionTargets(channel string, s Settings) []string {
	if s.Values[keyMention] == "" || Validate(channel, s) != nil {
		return nil
	}
	return slices.DeleteFunc(mentionList(s.Values), isMemberID)
}

// Mentioning returns settings in which ids from LookUp replace the MentionTargets.
func Mentioning(values map[string]string, ids []string) map[string]string {
	values = maps.Clone(values)
	values[keyMention] = strings.Join(slices.Concat(ids, memberIDs(values)), " ")
	return values
}

// Workspace is the same for recipients for which LookUp has the same results. It contains secrets.
func Workspace(s Settings) string { return s.URL + " " + s.Values["token"] }

// LookUp returns the id of the member of Slack who has a mail address; empty if there is none.
func LookUp(ctx context.Context, recipient string, s Settings, address string) (string, *Failure) {
	ctx, cancel := context.WithTimeout(ctx, slackPatience)
	defer cancel()
	c := newCall(&slack, trimmed(s), events.Notification{Recipient: recipient}).expecting(
		saying{"users_not_found", gone, ""},
		saying{"missing_scope", badLogin, "give the app the scopes users:read and users:read.email, and install it again"},
	)
	defer c.client.CloseIdleConnections()
	a, f := c.slackAPI(ctx, "users.lookupByEmail", "token", form("email", address)) // This method takes no JSON.
	var says struct{ User struct{ ID string } }
	switch {
	case f != nil && f.verdict == gone:
		return "", nil
	case f != nil:
		return "", f
	case !a.read(&says) || !isMemberID(says.User.ID):
		return "", c.failure(strange, "", a)
	}
	return says.User.ID, nil
}

// slackMentions returns the last line of a new message, with its line break; empty if nobody has to act.
func (c *call) slackMentions() string {
	needsSomebody := func(s events.Subject) bool {
		return !s.Ends && !s.Acknowledged && s.Kind != string(events.Acknowledged)
	}
	ids := memberIDs(c.values)
	if len(ids) == 0 || c.calm() || !slices.ContainsFunc(c.Subjects, needsSomebody) {
		return ""
	}
	return "\n<@" + strings.Join(ids[:min(len(ids), maxMentions)], "> <@") + ">"
}
