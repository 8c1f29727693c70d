package channels

import (
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/slack-go/slack"
	"github.com/slack-go/slack/socketmode"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
	"github.com/dmonitor/dmonitor/services/mailer/channels/slacktest"
)

func slackGo(server *slacktest.Server) *slack.Client {
	return slack.New(slacktest.BotToken, slack.OptionAppLevelToken(slacktest.AppToken), slack.OptionAPIURL(server.URL+"/api/"))
}

// Our stand-in for Slack answers the client of slack-go, for each method that dmonitor uses.
func TestSlackGoCallsTheStandIn(t *testing.T) {
	server := slacktest.New(t, map[string]string{"ann@example.com": "UANN"})
	api := slackGo(server)
	if _, err := api.AuthTest(); err != nil {
		t.Error(err)
	}
	if user, err := api.GetUserByEmail("ann@example.com"); err != nil || user.ID != "UANN" {
		t.Errorf("got %+v and %v", user, err)
	}
	if _, err := api.GetUserByEmail("bob@example.com"); err == nil || err.Error() != "users_not_found" {
		t.Errorf("a stranger: got %v", err)
	}
	button := slack.NewButtonBlockElement("acknowledge", "x", slack.NewTextBlockObject(slack.PlainTextType, "Acknowledge", false, false))
	channel, ts, err := api.PostMessage(slacktest.Channel, slack.MsgOptionText("DOWN", false), slack.MsgOptionBlocks(slack.NewActionBlock("", button)))
	if err != nil || len(server.Now().Messages[0].Buttons) != 1 {
		t.Fatalf("got %v and %+v", err, server.Now())
	}
	_, _, _, err = api.UpdateMessage(channel, ts, slack.MsgOptionText("UP", false), slack.MsgOptionBlocks())
	if err != nil || server.Now().Messages[0].Text != "UP" {
		t.Errorf("got %v and %+v", err, server.Now())
	}
}

// slack-go connects to the stand-in's socket, understands a press and the blocks that dmonitor has written, and connects again when asked.
func TestSlackGoListensToTheStandIn(t *testing.T) {
	server := slacktest.New(t, nil)
	n := events.Notification{Recipient: "slack/ops", Title: "DOWN", Subjects: []events.Subject{{Answer: "the token"}}}
	if _, f := channels.Send(t.Context(), "slack", channels.Settings(server.Settings()), n); f != nil {
		t.Fatal(f)
	}
	client := socketmode.New(slackGo(server))
	go client.RunContext(t.Context())
	if hello := nextEvent(t, client, socketmode.EventTypeHello); hello.Request.NumConnections != 1 {
		t.Errorf("got %+v", hello.Request)
	}
	envelope := server.Press(server.Now().Messages[0], 1, "ann")
	e := nextEvent(t, client, socketmode.EventTypeInteractive)
	press := e.Data.(slack.InteractionCallback)
	if a := press.ActionCallback.BlockActions[0]; a.ActionID != "remind" || a.Value != "the token" || press.User.Name != "ann" {
		t.Errorf("got %+v by %s", a, press.User.Name)
	}
	blocks := press.Message.Blocks.BlockSet
	texts := []*slack.TextBlockObject{blocks[0].(*slack.SectionBlock).Text}
	for _, button := range blocks[1].(*slack.ActionBlock).Elements.ElementSet {
		texts = append(texts, button.(*slack.ButtonBlockElement).Text)
	}
	for _, text := range texts {
		if err := text.Validate(); err != nil {
			t.Error(err)
		}
	}
	client.Ack(*e.Request)
	testkit.Eventually(t, "the press is confirmed", func() bool { return slices.Contains(server.Now().Confirmed, envelope) })
	if _, err := client.PostEphemeral(press.Channel.ID, press.User.ID, slack.MsgOptionText("Acknowledged", false)); err != nil {
		t.Error(err)
	}
	server.Disconnect("refresh_requested")
	nextEvent(t, client, socketmode.EventTypeHello)
}

func nextEvent(t *testing.T, client *socketmode.Client, want socketmode.EventType) socketmode.Event {
	t.Helper()
	for timeout := time.After(time.Minute); ; {
		select {
		case e := <-client.Events:
			if e.Type == want {
				return e
			}
			t.Logf("%s: %v", e.Type, e.Data)
		case <-timeout:
			t.Fatalf("no event %s", want)
		}
	}
}

// The guide's manifest has only keys that slack-go knows.
func TestSlackManifest(t *testing.T) {
	page, err := os.ReadFile("../../docs/guides/slack.md")
	if err != nil {
		t.Fatal(err)
	}
	d := json.NewDecoder(strings.NewReader(regexp.MustCompile("(?s)```json(.*?)```").FindStringSubmatch(string(page))[1]))
	d.DisallowUnknownFields()
	var m slack.Manifest
	if err := d.Decode(&m); err != nil || !m.Settings.SocketModeEnabled || !m.Settings.Interactivity.IsEnabled {
		t.Errorf("got %v and %+v", err, m)
	}
}
