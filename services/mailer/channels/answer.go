package channels

import (
	"slices"
	"strconv"
	"strings"
)

// maxAnswers is how many outages of one message have an action of their own, if there is none for all.
const maxAnswers = 10

// action is a link or a button that acknowledges outages.
type action struct{ label, address, token string }

// actions returns how the recipient can acknowledge, on the page or in the channel: one action for all outages, or else one for each.
func (c *call) actions() (out []action) {
	usable := func(a action) bool { return a.address != "" || a.token != "" && c.answersHere() }
	for _, s := range c.Subjects {
		a := action{"Acknowledge " + s.Host + "/" + s.Test, s.Acknowledge, s.Answer}
		if s.Alert != nil {
			a.label = "Acknowledge " + s.Host + ": " + fit(oneLine(calm(s.Alert.TitleOr(s.Test))), maxLabel, inCharacters, asIs)
		}
		if len(c.Subjects) == 1 {
			a.label = "Acknowledge"
		}
		if usable(a) {
			out = append(out, a)
		}
	}
	if all := (action{"Acknowledge all " + strconv.Itoa(c.Answered), c.Acknowledge, c.Answer}); usable(all) {
		return []action{all}
	}
	return out[:min(len(out), maxAnswers)]
}

// answersHere reports whether a Reader reads the answers in the channel itself.
func (c *call) answersHere() bool {
	to := c.values[keyAnswers]
	return to != "" && to != "no" && c.service.answers != nil
}

// linked returns the actions that need a link, because they have no button.
func (c *call) linked() []action {
	all := c.actions()
	return slices.DeleteFunc(all[min(c.buttons, len(all)):], func(a action) bool { return a.address == "" })
}

// takeButtons returns the actions for which the message gets a button, at most so many, and removes their addresses from its text.
func (c *call) takeButtons(most int) []action {
	all := c.actions()
	all = all[:min(len(all), most)]
	for _, a := range all {
		c.Text = a.removeFrom(c.Text)
	}
	c.buttons = len(all)
	return all
}

// removeFrom removes the line with the action's address from a text, and its heading if nothing else is indented below that.
func (a action) removeFrom(text string) string {
	before, after, found := strings.Cut(text, a.address)
	if a.address == "" || !found {
		return text
	}
	before = strings.TrimRight(before, " ")
	after = strings.TrimPrefix(after, "\n")
	if above, isHeading := strings.CutSuffix(before, ":\n"); isHeading && !strings.HasPrefix(after, " ") {
		before = above[:strings.LastIndex(above, "\n")+1]
	}
	return before + after
}

// fitWithLinks is fit for a text with the addresses that acknowledge outages. If the text is too long, or lacks them, they go to its
// end, and the rest is cut. The first one may take all the room, further ones half of it.
func (c *call) fitWithLinks(text string, most int, size func(string) int) string {
	links := c.linked()
	if short := fit(text, most, size, asIs); !slices.ContainsFunc(links, func(a action) bool { return !strings.Contains(short, a.address) }) {
		return short
	}
	end, room := "", most
	for _, a := range links {
		text = a.removeFrom(text)
		if more := end + "\n" + a.label + ": " + a.address; size(more) <= room {
			end = more
		}
		room = most / 2
	}
	return fit(text, most-size(end), size, asIs) + end
}

// maxLabel is how many characters of an alert's title a button has.
const maxLabel = 30
