package channels

import (
	"context"
	"strings"
)

// signal sends through signal-cli-rest-api, which is a server of your own.
var signal = service{
	example: "http://localhost:8080",
	keys: []key{
		{"from", true, "the number that sends, as registered in signal-cli, such as +491701234567"},
		{"to", true, "a number, or the id of a group (group....); several with commas between"},
	},
	check: func(s Settings) error {
		if strings.Trim(s.Values["to"], ", ") == "" {
			return wrongSetting("to", "has neither a number nor a group")
		}
		return startsWith(s, "from", "+", "a number with the country, such as +491701234567")
	},
	success: []string{"timestamp"},
	replies: []saying{
		{"nregistered", badSetting, noSignal},
		{"is not registered", badSetting, "register the number in from"},
	},
	send: sendSignal,
}

const noSignal = "a number in to has no Signal: correct it"

// sendSignal makes a request for each number and group. The server takes only one group at a time, and one wrong number must not keep
// the message from the others.
func sendSignal(ctx context.Context, c *call) (string, *Failure) {
	text := c.sign() + fit(c.Title, maxTitle, inBytes, asIs) + "\n" + c.plainWithRunbook(1700, inBytes) // Signal makes a longer one an attachment, from 2000 bytes.
	var chains [][]step
	for to := range strings.SplitSeq(c.values["to"], ",") {
		if to = strings.TrimSpace(to); to == "" {
			continue
		}
		isGroup := strings.HasPrefix(to, "group.")
		if c.purpose == toSay && !isGroup { // A line could wake the number's owner.
			continue
		}
		chains = append(chains, []step{{name: c.ID + " " + to, do: func(ctx context.Context) *Failure {
			a, f := c.do(ctx, request{url: c.at("v2/send"), body: object{"number": c.values["from"], "recipients": []string{to}, "message": strings.TrimSpace(text)}})
			if f != nil || isGroup { // If one member of a group can't be reached, the others have the message.
				return f
			}
			return c.signalFailure(a)
		}}})
	}
	return "", c.run(ctx, 1, chains)
}

// signalFailure returns the failure that a reply with the status of a success reports. The reply is an object, or a list of them.
func (c *call) signalFailure(a answer) *Failure {
	results := make([]struct {
		Errors struct{ Recipients []struct{ Reason string } }
	}, 1)
	if !a.read(&results[0]) {
		a.read(&results)
	}
	for _, r := range results {
		if len(r.Errors.Recipients) == 0 {
			continue
		}
		why := c.clean(r.Errors.Recipients[0].Reason)
		if strings.Contains(why, "UNREGISTERED") {
			return &Failure{Fault: Misconfigured, verdict: badSetting, Text: noSignal + " (" + file(c.Notification) + ")"}
		}
		return &Failure{verdict: later, Text: "Signal did not deliver the message to a number in to: " + why}
	}
	return nil
}
