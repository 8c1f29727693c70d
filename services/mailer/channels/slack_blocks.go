package channels

// Slack's limits, in characters.
const (
	slackSection = 3000 // of the text in a block
	slackLabel   = 75   // of a button
)

// The ids of the buttons. Messages outlive a release, so they must stay.
const (
	slackAcknowledge = "acknowledge"
	slackRemind      = "remind"
)

// slackMessage returns the text of a message, followed by end, and its buttons if it has any. The link stays beside the buttons: it
// works while no node listens.
func (c *call) slackMessage(brief bool, end string) object {
	format := slackMarkup
	buttons := c.slackButtons()
	if len(buttons) > 0 {
		format.most = slackSection
		format.size = inUTF16 // The stricter way to count: a block that is too long is refused, not cut.
	}
	format.most -= len(end)
	text := format.write(c, brief) + end
	message := object{"text": text, "unfurl_links": false, "unfurl_media": false}
	if len(buttons) > 0 {
		// Without verbatim, Slack would look for mentions in a plugin's output.
		section := object{"type": "section", "text": object{"type": "mrkdwn", "text": text, "verbatim": true}}
		message["blocks"] = append([]object{section}, buttons...)
	}
	return message
}

// slackButtons returns a block for each action.
func (c *call) slackButtons() (blocks []object) {
	if !c.answersHere() || c.over() || c.titleOnly {
		return nil
	}
	for _, a := range c.actions() {
		row := []object{slackButton(slackAcknowledge, a.label, a.token)}
		if c.Kind != "test" { // A drill has no reminders.
			row = append(row, slackButton(slackRemind, "Remind me in an hour", a.token))
		}
		blocks = append(blocks, object{"type": "actions", "elements": row})
	}
	return blocks
}

func slackButton(id, label, token string) object {
	text := object{"type": "plain_text", "text": fit(label, slackLabel, inUTF16, entities.Replace), "emoji": false}
	return object{"type": "button", "action_id": id, "value": token, "text": text}
}
