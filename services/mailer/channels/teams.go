package channels

import (
	"context"
	"regexp"
	"strings"
)

// teams posts an adaptive card through a workflow. Its texts are no Markdown, so they need no escaping.
var teams = service{
	example: "https://...powerplatform.com/.../workflows/...",
	success: []string{"!<"},                                        // A workflow may reply anything, but no page.
	failed:  regexp.MustCompile(`(?i)fail|error|invalid|required`), // Connectors, which came before workflows, do that.
	replies: []saying{
		{"TriggerIsNotEnabled", badAddress, "the workflow is turned off: turn it on"},
		{"WorkflowNotFound", badAddress, "the workflow was deleted: create another one, and write its address to url"},
	},
	send: sendTeams,
}

// Limits of a card: Teams accepts 28 KB in all, with what JSON adds to each line.
const (
	teamsText    = 10000
	teamsLines   = 100
	teamsActions = 6 // that Teams shows
	teamsButtons = 4 // that acknowledge; two more are for the page and the runbook
)

func sendTeams(ctx context.Context, c *call) (string, *Failure) {
	color := map[string]string{signOver: "Good", signRead: "Accent", signWarning: "Warning", signDown: "Attention"}[c.sign()]
	line := func(text string, run object) object {
		run["type"], run["text"] = "TextRun", text
		return object{"type": "RichTextBlock", "spacing": "None", "inlines": []object{run}}
	}
	actions := []object{}
	for _, a := range c.takeButtons(teamsButtons) { // Nobody can click an address in the text.
		actions = append(actions, object{"type": "Action.OpenUrl", "title": a.label, "url": a.address})
	}
	body := []object{line(fit(c.sign()+c.Title, maxTitle, inCharacters, asIs), object{"weight": "Bolder", "size": "Medium", "color": color})}
	for i, text := range strings.Split(c.plain(teamsText, inJSON), "\n") {
		if i == teamsLines {
			body = append(body, line("…", object{}))
			break
		}
		if strings.TrimSpace(text) != "" {
			body = append(body, line(text, object{}))
		}
	}
	for _, name := range linkNames {
		if to := c.Links[name]; to != "" && len(actions) < teamsActions {
			actions = append(actions, object{"type": "Action.OpenUrl", "title": name, "url": to})
		}
	}
	card := object{
		"$schema": "http://adaptivecards.io/schemas/adaptive-card.json", "type": "AdaptiveCard", "version": "1.4",
		"body": body, "actions": actions, "msteams": object{"width": "Full"}, "fallbackText": fit(c.Title, maxTitle, inCharacters, asIs),
	}
	_, f := c.do(ctx, request{url: c.url, body: object{
		"type": "message", "attachments": []object{{"contentType": "application/vnd.microsoft.card.adaptive", "contentUrl": nil, "content": card}},
	}})
	return "", f
}
