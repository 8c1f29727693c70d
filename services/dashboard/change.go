package dashboard

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk/editor"
	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// changePath is where people confirm a change of the checks that a search finds.
const changePath = "/change"

// changeWords has the words for an action.
type changeWords struct {
	Action editor.Action
	Menu   string
	Verb   string // before "3 checks"
	Done   string // the same, afterwards
	Effect string
	Field  string // the label of its value; empty: it has none
}

var changeActions = []changeWords{
	{editor.PauseAll, "Pause", "Pause", "Paused", "No node runs them, and nobody is notified about them, until you resume them.", ""},
	{editor.ResumeAll, "Resume", "Resume", "Resumed", "The nodes run them again.", ""},
	{
		editor.SetInterval, "Interval", "Set the interval of", "Set the interval of",
		"Registries block those who ask often, so checks of domains aren’t ticked.", "Check every, such as 5m",
	},
	{
		editor.SetRecipients, "Recipients", "Set the recipients of", "Set the recipients of",
		"These replace the recipients that the checks have now.", "Notify only these recipients",
	},
	{
		editor.SetGroup, "Group", "Set the group of", "Set the group of",
		"Their hosts move there, with all their checks. They leave the status pages, recipients and rights that name their old group. " +
			"A host that a file in groups.d lists also stays in that group, until you remove it from the file.", "Group",
	},
	{editor.DeleteAll, "Delete", "Delete", "Deleted", "You can’t undo this. Their past outages stay in the history.", ""},
}

// changesFor returns the actions that a person may choose.
func changesFor(who access.Person) []changeWords {
	return slices.DeleteFunc(slices.Clone(changeActions), func(w changeWords) bool {
		return !who.Is(access.Editor) || w.Action == editor.SetGroup && editor.MayGroup(who) != nil
	})
}

// changeData is the data of the confirmation.
type changeData struct {
	changeWords
	editor.Selection
	Find    string
	Value   string
	Choices []string // for the value
	Refused []string // why the last press has changed nothing

	ticked map[events.Check]bool // at that press; nil: there was none
}

// Title returns the title of the browser's tab.
func (c changeData) Title() string { return c.Verb + " " + events.Count(len(c.Checks), "check") }

// Still keeps the list as it was shown.
func (changeData) Still() {}

// IsTicked reports whether the form proposes to change a check.
func (c changeData) IsTicked(stored store.Check) bool {
	if c.ticked != nil {
		return c.ticked[stored.Definition.Check]
	}
	return c.Action != editor.SetInterval || !cover.AsksRegistry(stored.Definition.Run)
}

// readChange returns the action and the search of a request. If it has none, readChange answers it and returns false.
func (d *Dashboard) readChange(w http.ResponseWriter, r *http.Request) (changeData, bool) {
	i := slices.IndexFunc(changeActions, func(w changeWords) bool { return string(w.Action) == r.FormValue("do") })
	find := strings.TrimSpace(events.Cut(r.FormValue("find"), maxFind))
	if i < 0 || find == "" {
		d.fail(w, r, http.StatusBadRequest, "Search the overview for the checks, and press “Change these”.")
		return changeData{}, false
	}
	return changeData{changeWords: changeActions[i], Find: find, Value: strings.TrimSpace(r.PostFormValue("value"))}, true
}

func (d *Dashboard) changePage(w http.ResponseWriter, r *http.Request) {
	if c, ok := d.readChange(w, r); ok {
		d.showChange(w, r, http.StatusOK, c)
	}
}

// showChange shows what an action would do to the checks that the search finds now.
func (d *Dashboard) showChange(w http.ResponseWriter, r *http.Request, code int, c changeData) {
	var found []events.Check
	var known events.Catalog
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		found = b.Found(c.Find, d.now())
		known = b.Known()
	})
	ctx, stop := context.WithTimeout(r.Context(), storeWait)
	defer stop()
	var err error
	c.Selection, err = d.o.Editor.Select(ctx, d.person(r), c.Action, found)
	if err != nil {
		d.failEdit(w, r, err)
		return
	}
	switch c.Action {
	case editor.SetRecipients:
		c.Choices = editor.Recipients(known)
	case editor.SetGroup:
		c.Choices = slices.Sorted(maps.Keys(known.Groups))
	}
	d.show(w, code, d.frame(r, "change", c))
}

// change changes the checks that are ticked. It doesn't search again: others may match by now.
func (d *Dashboard) change(w http.ResponseWriter, r *http.Request, who access.Person) {
	c, ok := d.readChange(w, r)
	if !ok {
		return
	}
	checks := c.readTicks(r.PostForm["check"])
	if len(checks) == 0 {
		c.Refused = []string{"Tick at least one check."}
		d.showChange(w, r, http.StatusBadRequest, c)
		return
	}
	if c.Action == editor.SetGroup {
		c.Value = strings.TrimPrefix(c.Value, events.GroupPrefix)
	}
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(manyWait + storeWait)) // If that fails, the server's deadline applies.
	ctx, stop := context.WithTimeout(detached(r), manyWait)
	defer stop()
	done, refused, err := d.o.Editor.Apply(ctx, who, c.Action, c.Value, checks)
	c.Refused = reasonsOf(refused)
	switch {
	case err != nil:
		code, text := editFailure(err)
		d.fail(w, r, code, fmt.Sprintf("%s At least %d of %d checks were changed.", text, len(done), len(checks)))
	case len(done) == 0:
		code, _ := editFailure(refused[0].Refused)
		d.showChange(w, r, code, c)
	default:
		text := c.Done + " " + events.Count(len(done), "check") + "."
		if len(refused) > 0 {
			text += fmt.Sprintf(" Left %d alone. %s", len(refused), c.Refused[0])
		}
		d.awaitBoard(r.Context(), done[0].Name, done[0].Exists() && done[0].Pause == nil)
		r.PostForm.Set("back", c.back())
		d.goBack(w, r, who.Name, text)
	}
}

// readTicks returns the checks in the values of the boxes, which are "HOST/TEST REVISION".
func (c *changeData) readTicks(values []string) (checks []editor.Confirmed) {
	c.ticked = map[events.Check]bool{}
	for _, value := range values {
		name, revision, _ := strings.Cut(value, " ")
		check, err := events.ParseCheck(name)
		if err == nil && revision != "" && !c.ticked[check] {
			c.ticked[check] = true
			checks = append(checks, editor.Confirmed{Check: check, Revision: revision})
		}
	}
	return checks
}

// back returns where the overview shows the checks afterwards.
func (c changeData) back() string {
	switch {
	case c.Action == editor.SetGroup && c.Value != "":
		return "/?find=" + url.QueryEscape(events.GroupPrefix+c.Value)
	case c.Action == editor.SetGroup, c.Action == editor.DeleteAll:
		return "/"
	}
	return "/?find=" + url.QueryEscape(c.Find)
}

// reasonsOf says why checks were refused. Those with the same mistake share a sentence.
func reasonsOf(refused []editor.Result) (reasons []string) {
	names := map[string][]string{}
	for _, r := range refused {
		_, reason := editFailure(r.Refused)
		if mistakes := editor.MistakesIn(r.Refused); len(mistakes) > 0 {
			reason = sentence(strings.TrimSuffix(mistakes[0].Message+"; "+mistakes[0].Remedy, "; "))
		}
		if names[reason] == nil {
			reasons = append(reasons, reason)
		}
		names[reason] = append(names[reason], r.Name.String())
	}
	for i, reason := range reasons {
		reasons[i] = reason + " (" + alike.Few(names[reason]) + ")"
	}
	return reasons
}
