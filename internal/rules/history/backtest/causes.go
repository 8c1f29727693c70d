package backtest

import (
	"cmp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The runs say what differs, but not which edit is to blame. So a difference names the edits in those files that concern its outage, and
// prefers the keys that usually have its effect. With two edits that could both be the cause, it names both.

// maintenanceKey stands for a file _maintenance, which has no keys.
const maintenanceKey = "windows"

// keysOfHold and keysOfEffect have the keys that usually cause something. The empty key is a file that was added or removed, or a rota.
var (
	whoKeys  = []string{"", "recipients", "rules", "hosts", "tests", "operator"}
	whenKeys = []string{"for", "after", "when", "parents", maintenanceKey}

	keysOfHold = map[Hold][]string{
		TooShort: {"for"}, InMaintenance: {maintenanceKey}, ParentDown: {"parents"}, NotDue: {"after", "when", "notify"},
		Unwanted: whoKeys, AsWarning: {"rules"}, Ignored: {"rules"}, Gone: {""},
	}
	keysOfEffect = map[Effect][]string{
		LastResort: whoKeys, OtherAudience: whoKeys, Later: whenKeys, Earlier: whenKeys,
		OtherPeople: {"", "away", "next", "else"}, OtherSteps: {"notify", "after", "next", "when"}, OtherFollowUp: {"remind"},
	}
)

// edits knows which keys differ between two configurations.
type edits struct {
	inForce, proposed *events.Catalog
	places            map[string][]Place // by file in lower case; without the files of checks
}

func editsBetween(inForce, proposed *events.Catalog) edits {
	e := edits{inForce: inForce, proposed: proposed, places: map[string][]Place{}}
	for _, kind := range []change.Kind{change.Recipient, change.Rota, change.Person, change.Sender, change.Group, change.Host, change.Maintenance} {
		before, after := change.Files(*inForce, kind), change.Files(*proposed, kind)
		for key, f := range after {
			e.places[strings.ToLower(key)] = placesIn(kind, before[key], f)
		}
		for key, f := range before {
			if _, stays := after[key]; !stays {
				e.places[strings.ToLower(key)] = placesIn(kind, f, change.File{})
			}
		}
	}
	return e
}

// placesIn returns where two versions of a file differ in something that decides about notifications.
func placesIn(kind change.Kind, before, after change.File) (all []Place) {
	file := cmp.Or(after.Path, before.Path)
	addedOrRemoved := before.Path == "" || after.Path == ""
	if addedOrRemoved && kind != change.Host && kind != change.Maintenance {
		return []Place{{File: file}}
	}
	for _, s := range slices.Concat(before.Settings, after.Settings) {
		key, decides := keyOf(kind, s.Name)
		if decides && valueOf(before, s.Name) != valueOf(after, s.Name) {
			all = append(all, Place{File: file, Key: key})
		}
	}
	return all
}

// keyOf returns the key of a setting, and whether it can change a notification of an outage.
func keyOf(kind change.Kind, name string) (key string, decides bool) {
	if kind == change.Rota || kind == change.Group {
		return "", true
	}
	if kind == change.Person {
		return name, name == "notify" || name == "away"
	}
	return name, slices.Contains(whoKeys, name) || slices.Contains(whenKeys, name) || name == "next" || name == "else"
}

func valueOf(f change.File, name string) string {
	if i := slices.IndexFunc(f.Settings, func(s change.Setting) bool { return s.Name == name }); i >= 0 {
		return f.Settings[i].Value
	}
	return ""
}

// concerning returns the edits that may change the notifications of an outage. Alert is nil for a check.
func (e edits) concerning(p pair, alert *events.Alert) []Place {
	all := slices.Concat(e.ofCheck(p.was.Check), e.ofSender(p.was.Sender, alert))
	for _, c := range []*events.Catalog{e.inForce, e.proposed} {
		for _, file := range slices.Concat(hostFiles(c, p.was.Check.Host), recipientFiles(c, p, alert)) {
			all = append(all, e.places[strings.ToLower(file)]...)
		}
	}
	return sortedPlaces(all)
}

func (e edits) ofCheck(check events.Check) (all []Place) {
	before, was := e.inForce.Checks[check]
	after, is := e.proposed.Checks[check]
	switch {
	case was && !is:
		return placeOf(&before, "")
	case is && !was:
		return placeOf(&after, "")
	}
	for _, key := range []string{"for", "recipients", "remind"} {
		if s, _ := setting.Named(key); s.Differs(&before, &after) {
			all = append(all, placeOf(&after, key)...)
		}
	}
	return all
}

// ofSender has the key rules only if the alert meets other rules than before, and then with the line of its rule.
func (e edits) ofSender(name string, alert *events.Alert) (all []Place) {
	if alert == nil {
		return e.places["inbound.d/"+strings.ToLower(name)]
	}
	before, after := e.inForce.Inbound[name], e.proposed.Inbound[name]
	routedBefore, treatedBefore := before.RulesFor(alert)
	routed, treated := after.RulesFor(alert)
	for _, p := range e.places["inbound.d/"+strings.ToLower(name)] {
		if p.Key != "rules" {
			all = append(all, p)
			continue
		}
		for _, rules := range [][2]*events.AlertRule{{routedBefore, routed}, {treatedBefore, treated}} {
			if was, is := orNone(rules[0]), orNone(rules[1]); !sameOutcome(was, is) {
				all = append(all, Place{File: p.File, Key: p.Key, Line: is.Line})
			}
		}
	}
	return all
}

func orNone(r *events.AlertRule) *events.AlertRule { return cmp.Or(r, &events.AlertRule{}) }

func sameOutcome(a, b *events.AlertRule) bool {
	return a.As == b.As && a.NoRecipients == b.NoRecipients && slices.Equal(a.Recipients, b.Recipients)
}

// placeOf returns the place of a key of a check; none if it has no file.
func placeOf(d *events.Definition, key string) []Place {
	if file := setting.FileOf(d); file != "" {
		return []Place{{File: file, Key: key}}
	}
	return nil
}

func hostFiles(c *events.Catalog, host string) []string {
	h := c.Hosts[host]
	files := []string{setting.File(host, h.Group, "_host"), setting.File(host, h.PlannedGroup, "_maintenance")}
	for _, group := range h.Groups {
		files = append(files, "groups.d/"+group)
	}
	return files
}

// recipientFiles returns the files of everybody who gets an outage in one of the runs, or would if it lasted longer.
func recipientFiles(c *events.Catalog, p pair, alert *events.Alert) (files []string) {
	recipients := c.RecipientsOf(p.was.Check)
	if sender, known := c.Inbound[p.was.Sender]; known && alert != nil {
		routed, _ := sender.RecipientsFor(alert)
		recipients = append(recipients, routed...)
	}
	for _, m := range slices.Concat(p.was.downs(), p.would.downs()) {
		recipients = append(recipients, m.Recipient)
	}
	slices.Sort(recipients)
	for _, r := range slices.Compact(recipients) {
		files = append(files, "alert.d/"+r)
		people := []string{r}
		if name := events.RotaOf(r); name != "" {
			rota := c.Rotas[strings.ToLower(name)]
			people = rota.Everybody()
			files = append(files, "oncall.d/"+name)
		}
		for _, person := range people {
			files = append(files, "people.d/"+events.PersonName(person))
		}
	}
	return files
}

// isAboutTiming reports whether an edit may move a message on purpose.
func isAboutTiming(p Place) bool {
	return slices.Contains(whenKeys, p.Key) || p.Key == "next" || p.Key == "notify" || p.Key == "remind"
}

// blame returns those of the edits that usually have an effect; all of them if none does.
func blame(e effect, concerning []Place) []Place {
	keys := keysOfEffect[e.Effect]
	if e.hold != "" {
		keys = keysOfHold[e.hold]
	}
	usual := slices.DeleteFunc(slices.Clone(concerning), func(p Place) bool { return !slices.Contains(keys, p.Key) })
	if len(usual) == 0 {
		return concerning
	}
	return usual
}

func sortedPlaces(all []Place) []Place {
	slices.SortFunc(all, Place.compare)
	return slices.Compact(all)
}
