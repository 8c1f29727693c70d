package filedesk

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// secretLen is the length of the random part in the name of a group's page. Each character has five bits.
const secretLen = 12

// GroupPage is a status page for one customer, whose hosts are a group.
type GroupPage struct {
	Group      string
	Title      string // empty: the group's name
	Recipients string // mail addresses, with commas or spaces between them
	Monthly    bool
}

// PageOf returns the name of a status page that shows a group and nothing else; empty if there is none.
func PageOf(cat events.Catalog, group string) string {
	showsMore := func(c events.Component) bool { return !slices.Equal(c.Checks, []string{events.GroupPrefix + group}) }
	for _, p := range cat.Pages {
		if !slices.ContainsFunc(p.Components, showsMore) {
			return p.Name
		}
	}
	return ""
}

// File returns the page's file, or a refusal. Each call gives the page another name, which nobody can guess.
func (g GroupPage) File(cat events.Catalog) (File, error) {
	title := cmp.Or(strings.TrimSpace(g.Title), g.Group)
	recipients := strings.FieldsFunc(g.Recipients, func(r rune) bool { return r == ',' || r == ';' || unicode.IsSpace(r) })
	if err := g.vet(cat, title, recipients); err != nil {
		return File{}, err
	}
	text := fmt.Sprintf("title: %q\ncomponents:\n  Websites: %q\n", title, events.GroupPrefix+g.Group)
	lines := make([]string, len(recipients))
	for i, to := range recipients {
		lines[i] = "  - " + strconv.Quote(to) + "\n"
	}
	if len(lines) > 0 {
		text += "recipients:\n" + strings.Join(lines, "")
	}
	if g.Monthly {
		text += "report: " + string(events.ReportsMonthly) + "\n"
	}
	name := events.Cut(g.Group, events.MaxTestLen-secretLen-1) + "-" + strings.ToLower(rand.Text()[:secretLen])
	return File{Name: path.Join(confdir.StatusDir, name, confdir.PageFile), Text: text}, nil
}

func (g GroupPage) vet(cat events.Catalog, title string, recipients []string) error {
	if len(cat.Groups[g.Group]) == 0 {
		return refusal.Newf(refusal.Invalid, "no host is in the group %q; choose another group", events.Excerpt(g.Group))
	}
	if page := PageOf(cat, g.Group); page != "" {
		return refusal.Newf(refusal.Conflict, "the group %s has a page already; to change it, edit %s",
			g.Group, path.Join(confdir.StatusDir, page, confdir.PageFile))
	}
	if g.Monthly && len(recipients) == 0 {
		return refusal.New(refusal.Invalid, "the monthly mail needs the customer's address")
	}
	err := events.ValidateLine("title", title, events.MaxPageText)
	for _, to := range recipients {
		if channel, _ := events.ChannelOf(to); channel != "" {
			return refusal.Newf(refusal.Invalid, "%q is no mail address; write one such as owner@example.com", events.Excerpt(to))
		}
		err = cmp.Or(err, events.ValidateRecipient(to))
	}
	if err != nil {
		return refusal.New(refusal.Invalid, err.Error())
	}
	return nil
}

// AddGroupPage saves the file of a group's page, and returns it. It judges by the folder on the disk, so a form that is sent twice makes
// one page.
func (d *Desk) AddGroupPage(ctx context.Context, who access.Person, g GroupPage) (File, error) {
	if err := d.May(who); err != nil {
		return File{}, err
	}
	d.addingPage.Lock()
	defer d.addingPage.Unlock()
	now, err := d.present(ctx)
	if err != nil {
		return File{}, err
	}
	f, err := g.File(now.catalog)
	if err != nil {
		return File{}, err
	}
	return f, d.Save(ctx, who, Change{Name: f.Name, Text: f.Text})
}
