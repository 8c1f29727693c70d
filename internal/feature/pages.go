package feature

import (
	"path"
	"slices"

	"github.com/dmonitor/dmonitor/internal/base/words"
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ownWords returns the files of pages that an older node would serve, and mail, in its own English.
func ownWords(c *events.Contribution) []string {
	return slices.Concat(
		pageFiles(c, confdir.PageFile, func(p *events.StatusPage) bool { return p.Language != "" }),
		pageFiles(c, words.File, func(p *events.StatusPage) bool { return len(p.Words) > 0 }),
	)
}

// subscribeLinks returns the files of pages that an older node would serve without their link.
func subscribeLinks(c *events.Contribution) []string {
	return pageFiles(c, confdir.PageFile, func(p *events.StatusPage) bool { return p.Subscribe != "" })
}

// subscribingByMail returns the files of pages for which an older node would have no form, and would not let people unsubscribe.
func subscribingByMail(c *events.Contribution) []string {
	return pageFiles(c, confdir.PageFile, func(p *events.StatusPage) bool { return p.Mail != nil })
}

// newComponents returns the files of pages on which an older node would show a key instead of a name, or a component as unknown for ever.
func newComponents(c *events.Contribution) []string {
	return pageFiles(c, confdir.PageFile, func(p *events.StatusPage) bool {
		return slices.ContainsFunc(p.Components, func(c events.Component) bool { return c.Title != "" || len(c.Checks) == 0 })
	})
}

// pageFiles returns one file of each page that uses something.
func pageFiles(c *events.Contribution, file string, uses func(*events.StatusPage) bool) (files []string) {
	for i := range c.Pages {
		if uses(&c.Pages[i]) {
			files = append(files, path.Join(confdir.StatusDir, c.Pages[i].Name, file))
		}
	}
	return files
}
