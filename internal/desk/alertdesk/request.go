package alertdesk

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/editor"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Raising is a person's request to raise an alert.
type Raising struct {
	Host        string   `json:"host"`
	Title       string   `json:"title"`
	Description string   `json:"description"`
	To          []string `json:"to"` // empty: as alert.d says for the host
}

// Raised is an alert that a person has raised.
type Raised struct {
	events.Check
	Title      string    `json:"title"`
	Recipients []string  `json:"recipients"`
	AtOnce     []string  `json:"at_once"`                 // whom they stand for now, without those who are notified later
	Silenced   time.Time `json:"silenced_until,omitzero"` // a silence or maintenance suppresses its notifications until then
	Again      bool      `json:"again"`                   // it was open already, so nobody is notified again
	Waits      bool      `json:"waits"`                   // it is stored, but its outage hasn't begun yet
}

// Text says who is notified.
func (r Raised) Text() string {
	switch {
	case r.Again:
		return "This alert is open already, so nobody is notified again."
	case r.Waits:
		return "The alert is stored, but its outage hasn't begun yet: a disk fails, too few nodes are up, or people have raised too many alerts. See dmonitor status."
	case !r.Silenced.IsZero():
		return fmt.Sprintf("The alert is open, but a silence or maintenance suppresses it until %s. Nobody is notified before then.",
			r.Silenced.UTC().Format("2006-01-02 15:04 MST"))
	case len(r.AtOnce) == 0:
		return fmt.Sprintf("The alert is open, but nobody is notified yet: %s must wait for their hours or their delay.", strings.Join(r.Recipients, ", "))
	default:
		return "The alert is open. Notifying " + strings.Join(r.AtOnce, ", ") + "."
	}
}

// Closing is a person's request to close the alerts that match a pattern.
type Closing struct {
	Pattern string `json:"pattern"`
	Because string `json:"because"`
}

// Closed is an alert that a person has closed.
type Closed struct {
	events.Check
	Title      string `json:"title"`
	ReportedBy string `json:"reported_by"`
	Manual     bool   `json:"manual"` // a person has raised it; otherwise it opens again if its sender repeats it
}

// Text says what was closed, and whether it can come back.
func (c Closed) Text() string {
	text := fmt.Sprintf("Closed the alert %q on %s.", c.Title, c.Host)
	if !c.Manual {
		text += " It opens again if " + c.ReportedBy + " repeats it."
	}
	return text
}

// Summary is Text for one alert or more.
func Summary(all []Closed) string {
	if len(all) == 1 {
		return all[0].Text()
	}
	text := "Closed " + events.Count(len(all), "alert") + "."
	if slices.ContainsFunc(all, func(c Closed) bool { return !c.Manual }) {
		text += " Each opens again if its sender repeats it."
	}
	return text
}

func invalid(format string, args ...any) error {
	return refusal.Newf(refusal.Invalid, format, args...)
}

// report returns the report for a request. The same host, title and recipients of one person are one alert, so a request may be repeated.
func (r Raising) report(c events.Catalog, who access.Person) (alert.Report, error) {
	title, description := strings.Join(strings.Fields(r.Title), " "), strings.TrimSpace(r.Description)
	if err := events.ValidateHost(r.Host); err != nil {
		return alert.Report{}, invalid("%v", err)
	}
	if err := who.May(access.Operator, r.Host); err != nil {
		return alert.Report{}, err
	}
	switch {
	case title == "":
		return alert.Report{}, invalid("The title is missing: say in a few words what is wrong.")
	case len(title) > events.MaxAlertTitle:
		return alert.Report{}, invalid("The title has %d bytes, at most %d are allowed. Put the rest into the description.", len(title), events.MaxAlertTitle)
	case len(description) > events.MaxAlertDescription:
		return alert.Report{}, invalid("The description has %d bytes, at most %d are allowed.", len(description), events.MaxAlertDescription)
	}
	to, err := recipients(c, r.To)
	host := source.AlertHosts(c)(r.Host)
	return alert.Report{
		Action: alert.Fire, Sender: who.Name, Key: strings.ToLower(host+"\n"+strings.Join(to, " ")) + "\n" + title, Host: host, Name: title,
		Alert: events.Alert{Title: title, Description: description, Manual: true, Recipients: to},
	}, err
}

// recipients refuses those that no admin has written down: dmonitor would send them text of the person's choice. A bare name is a person.
func recipients(c events.Catalog, names []string) (all []string, _ error) {
	if len(names) == 0 {
		return nil, nil
	}
	known := editor.Recipients(c)
	for _, name := range names {
		i := slices.IndexFunc(known, func(k string) bool {
			return events.SameRecipient(k, name) || events.SameRecipient(k, events.PersonRecipient(name))
		})
		if i >= 0 {
			all = append(all, known[i])
			continue
		}
		remedy := "Name a rota, a person with steps, or a file in " + confdir.AlertDir + "."
		for _, tried := range []string{events.RotaChannel + "/" + name, name} {
			if meant := confdir.Nearest(tried, known); meant != "" {
				remedy = "Did you mean " + meant + "?"
			}
		}
		return nil, invalid("There is no recipient %q. %s", events.Excerpt(name), remedy)
	}
	return oncall.Once(all), nil
}

// foresee returns who will be notified of a report. It refuses an alert that can reach nobody.
func foresee(c events.Catalog, silences []events.Silence, r alert.Report, now time.Time) (Raised, error) {
	check := alert.CheckOf(r)
	c.Alerts = map[events.Check]events.Reported{check: {Alert: r.Alert, By: r.Sender}}
	out := Raised{Check: check, Title: r.Alert.Title, Recipients: c.RecipientsOf(check), AtOnce: append([]string{}, oncall.AtOnce(c, c.RecipientSettings(check), now)...)}
	if len(out.Recipients) == 0 {
		return out, invalid("Nobody would be notified: no file in %s matches %s, and there are no operators. Name a recipient.", confdir.AlertDir, r.Host)
	}
	if until := oncall.Uncovered(c, silences, c.Hosts[check.Host].Windows, check, now); until.After(now) {
		out.Silenced = until
	}
	return out, nil
}

func (r Closing) validate(who access.Person) error {
	if err := events.ValidatePattern(r.Pattern); err != nil {
		return invalid("%v", err)
	}
	if len(r.Because) > mostBecause {
		return invalid("The comment has %d bytes, at most %d are allowed.", len(r.Because), mostBecause)
	}
	return who.May(access.Operator, r.Pattern)
}

// mostBecause is the longest comment, in bytes. It becomes a part of the event's reason.
const mostBecause = 300
