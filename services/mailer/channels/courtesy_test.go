package channels

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestCourtesy: each chat takes a line, and one that returns a reference takes an edit without a new message.
func TestCourtesy(t *testing.T) {
	chats := []string{"discord", "googlechat", "matrix", "mattermost", "rocketchat", "signal", "slack", "teams", "telegram", "zulip"}
	each(t, func(t *testing.T, channel string, m *inbox, s Settings) {
		if IsChat(channel) != slices.Contains(chats, channel) {
			t.Fatalf("is a chat: %v", IsChat(channel))
		}
		if !IsChat(channel) {
			return
		}
		n := opened(channel)
		n.Previous, _ = Send(t.Context(), channel, s, n)
		if CanEdit(n.Previous) {
			n.ID = "edit"
			n.Title = "ACKNOWLEDGED"
			f := Edit(t.Context(), channel, s, n)
			if all := m.all(); f != nil || len(all) != 1 || !strings.Contains(all[0].text, n.Title) {
				t.Fatalf("edit: %v, %+v", f, all)
			}
		}
		line := events.Notification{ID: "line", Kind: string(events.Acknowledged), Title: "ann acknowledged ssh"}
		if channel == "signal" { // Only the group gets the line.
			s.Values = maps.Clone(s.Values)
			s.Values["to"] = "+491701234568"
			if f := Say(t.Context(), channel, s, line); f != nil || len(m.all()) != 1 {
				t.Fatalf("a line for a number: %v, %+v", f, m.all())
			}
			s.Values["to"] += ", group.b3Bz"
		}
		f := Say(t.Context(), channel, s, line)
		if all := m.all(); f != nil || len(all) != 2 || strings.Count(all[1].text, line.Title) != 1 {
			t.Fatalf("line: %v, %+v", f, all)
		}
	})
}
