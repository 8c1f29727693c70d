package slacktest

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// Message is a message in a channel, after its last change.
type Message struct {
	Channel, TS string
	Text        string // what people see: the sections, if there are blocks
	Blocks      string // as JSON
	Buttons     []Button
}

// Button is a button of a message.
type Button struct {
	ID    string `json:"action_id"`
	Value string
	Label struct{ Text string } `json:"text"`
}

func (s *Server) chat(method string, args map[string]string) (reply object, fault string) {
	m := Message{Channel: args["channel"], TS: args["ts"], Text: args["text"], Blocks: args["blocks"]}
	switch {
	case !strings.HasPrefix(m.Channel, "C"):
		return nil, "channel_not_found"
	case !within(m.Text, 4000):
		return nil, "msg_too_long"
	case m.Blocks != "" && !m.readBlocks():
		return nil, "invalid_blocks"
	}
	switch method {
	case "chat.postEphemeral":
		if args["user"] != presser {
			return nil, "user_not_in_channel"
		}
		s.state.Replies = append(s.state.Replies, m.Text)
		return object{"message_ts": "1700000000.000000"}, ""
	case "chat.update":
		i := slices.IndexFunc(s.state.Messages, func(old Message) bool { return old.TS == m.TS })
		if i < 0 {
			return nil, "message_not_found"
		}
		keepsBlocks := m.Blocks == "" && len(s.state.Messages[i].Buttons) > 0 // Slack's users report that.
		if !keepsBlocks {
			s.state.Messages[i] = m
		}
	default:
		m.TS = fmt.Sprintf("1700000000.%06d", len(s.state.Messages)+1)
		s.state.Messages = append(s.state.Messages, m)
	}
	return object{"channel": m.Channel, "ts": m.TS}, ""
}

// readBlocks takes text and buttons from the blocks, and reports whether these keep Slack's limits.
func (m *Message) readBlocks() bool {
	var blocks []struct {
		Type     string
		Text     struct{ Text string }
		Elements []Button
	}
	if json.Unmarshal([]byte(m.Blocks), &blocks) != nil || len(blocks) > 50 {
		return false
	}
	if len(blocks) > 0 {
		m.Text = ""
	}
	for _, block := range blocks {
		if block.Type == "section" && !within(block.Text.Text, 3000) {
			return false
		}
		m.Text += block.Text.Text
		seen := map[string]bool{}
		for _, b := range block.Elements {
			if seen[b.ID] || !within(b.Label.Text, 75) || !within(b.Value, 2000) {
				return false
			}
			seen[b.ID] = true
			m.Buttons = append(m.Buttons, b)
		}
	}
	return true
}

func within(text string, most int) bool { return text != "" && utf8.RuneCountInString(text) <= most }
