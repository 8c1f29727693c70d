package confdir

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/plaintext"
	"github.com/dmonitor/dmonitor/internal/rules/uptime"
	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// StatusDir has a folder for each status page. PageFile is the file in that folder that describes the page.
const (
	StatusDir = "status.d"
	PageFile  = "page"
)

// defaultPageAfter is how long an outage must last to become an incident.
const defaultPageAfter = 2 * time.Minute

var pageKeys = append([]string{"title", "url", "home", "after", "login", "components", "recipients", "report", "language", "subscribe"}, pageMailKeys...)

func (r *reader) pages() {
	if !r.isDir(StatusDir, true) {
		return
	}
	names := r.list(StatusDir)
	if len(names) > events.MaxPages {
		r.report(StatusDir, fmt.Sprintf("has more than %d pages", events.MaxPages), "move some of them to another node")
		return
	}
	size := 0
	for _, name := range names {
		dir := path.Join(StatusDir, name)
		if err := events.ValidatePage(name); err != nil {
			r.report(dir, err.Error(), "rename the folder")
		} else if r.isDir(dir, true) {
			size += r.page(name, dir)
		}
	}
	if size > events.MaxPagesBytes {
		r.report(StatusDir, fmt.Sprintf("its files have %d KiB together, but at most %d KiB are allowed", size>>10, events.MaxPagesBytes>>10),
			"make the logos smaller, or move some pages to another node")
		r.snapshot.Pages = nil
	}
}

// page reads the folder of one page, and returns the bytes of its files. If one of them has a problem, the page contributes nothing. A stray
// file is only reported.
func (r *reader) page(name, dir string) (size int) {
	before, files := len(r.problems), r.list(dir)
	var strays Problems
	page := events.StatusPage{Name: name, Title: name, After: events.Millis(defaultPageAfter)}
	parsers := pageParsers(slices.Contains(files, words.File))
	for _, name := range files {
		file := path.Join(dir, name)
		parse, known := parsers[name]
		if !known {
			strays = append(strays, Problem{File: file, Message: "not read", Remedy: otherPageFile(name, slices.Sorted(maps.Keys(parsers)))})
			continue
		}
		if data, edited, ok := r.read(file); ok {
			size += len(data)
			l := &lines{file: file}
			parse(l, data, &page)
			r.problems = append(r.problems, l.problems...)
			if edited.After(page.Edited) {
				page.Edited = edited
			}
		}
	}
	switch {
	case !slices.Contains(files, PageFile):
		r.report(dir, "has no file named "+PageFile, "write its title and components there, or remove the folder")
	case len(page.LogoPNG) > 0 && len(page.LogoSVG) > 0:
		r.report(dir, "has both logo.png and logo.svg", "keep one of the two")
	case len(r.problems) == before:
		r.snapshot.Pages = append(r.snapshot.Pages, page)
	}
	for i := before; i < len(r.problems); i++ {
		if p := &r.problems[i]; path.Base(p.File) != PageFile && slices.Contains(files, PageFile) {
			p.Remedy = strings.TrimPrefix(p.Remedy+"; until then, edits of the page are not in force", "; ")
		}
	}
	r.problems = append(r.problems, strays...)
	return size
}

// pageParsers returns a function for each file in the folder of a page.
func pageParsers(hasWords bool) map[string]func(*lines, []byte, *events.StatusPage) {
	return map[string]func(*lines, []byte, *events.StatusPage){
		PageFile:   func(l *lines, data []byte, p *events.StatusPage) { l.page(data, p, hasWords) },
		words.File: (*lines).words, "logo.svg": (*lines).logoSVG, "logo.png": (*lines).logoPNG, "style.css": (*lines).style,
	}
}

func otherPageFile(name string, known []string) string {
	if meant := Nearest(name, known); meant != "" {
		return "did you mean " + meant + "?"
	}
	return "the files of a page are " + strings.Join(known, ", ")
}

func (l *lines) page(data []byte, p *events.StatusPage, hasWords bool) {
	l.secret = namesMailAccount.Match(plaintext.Of(data))
	fields := l.fields(data, pageKeys)
	mailLine := 0
	for _, f := range fields {
		switch f.key {
		case "title":
			p.Title = l.checked(f, validatePageText)
		case "url":
			p.URL = strings.TrimRight(l.checked(f, events.ValidatePageURL), "/")
		case "home":
			p.Home = l.checked(f, events.ValidatePageURL)
		case "after":
			p.After = l.duration(f, "2m", 0, events.MaxPageAfter, p.After)
		case "login":
			p.Login = l.boolean(f)
		case "components":
			p.Components = l.components(f)
		case "recipients":
			p.Recipients = l.names(f, events.MaxList, "nobody is notified of incidents", validatePageRecipient)
		case "report":
			p.Report = oneWord(l, f, []events.ReportMode{events.ReportsMonthly})
		case "language":
			p.Language = l.language(f, hasWords)
		case "subscribe":
			p.Subscribe, mailLine = l.subscribe(f)
		}
	}
	switch {
	case mailLine > 0 && p.Login:
		l.report(mailLine, "subscribe: a page with login: true has no subscribers, because anybody could subscribe", "name its readers in recipients, or remove login")
	case mailLine > 0:
		p.Mail = l.pageMail(fields, mailLine)
	case len(l.problems) == 0: // Otherwise subscribe may only be misspelled.
		l.noPageMail(fields)
	}
	if len(p.Components) == 0 && len(l.problems) == 0 {
		l.report(0, "the page has no components", "write components: and below it lines such as \"  Web shop: www.example.com/https\"")
	}
}

// checked returns the one value of a field, if it is valid.
func (l *lines) checked(f field, valid func(string) error) string {
	s, ok := l.one(f)
	if !ok {
		return ""
	}
	if err := valid(s.text); err != nil {
		l.report(s.line, f.key+": "+err.Error(), "")
	}
	return s.text
}

func validatePageText(s string) error { return events.ValidateLine("the text", s, events.MaxPageText) }

func validatePageRecipient(s string) error {
	if events.RotaOf(s) != "" {
		return fmt.Errorf("%s is a rota: want a mail address or a channel", quoted(s))
	}
	return events.ValidateRecipient(s)
}

// coverPage reports whether the folder of a page, or a file in it, has a problem.
func (ps Problems) coverPage(name string) bool {
	dir := path.Join(StatusDir, name)
	return ps.Cover(dir) || slices.ContainsFunc(ps, func(p Problem) bool { return path.Dir(p.File) == dir })
}

// keepPages is Keep for status pages.
func keepPages(old, fresh []events.StatusPage, problems Problems) []events.StatusPage {
	kept := slices.Clone(fresh)
	for _, was := range old {
		if problems.coverPage(was.Name) && !slices.ContainsFunc(fresh, func(p events.StatusPage) bool { return p.Name == was.Name }) {
			kept = append(kept, was)
		}
	}
	slices.SortFunc(kept, func(a, b events.StatusPage) int { return strings.Compare(a.Name, b.Name) })
	return kept
}

// matchesStopped reports whether a pattern matches a check that is paused or switched off.
func (f *flaws) matchesStopped(pattern string) bool {
	for c := range f.catalog.Off {
		if f.catalog.Groups.Match(pattern, c) {
			return true
		}
	}
	return len(f.catalog.PausedMatching(pattern)) > 0
}

// pages reports patterns that match no check, recipients that can't be notified, and addresses that two pages have.
func (f *flaws) pages() {
	urls := map[string]string{}
	for _, p := range f.catalog.Pages {
		file := path.Join(StatusDir, p.Name, PageFile)
		for _, c := range p.Components {
			for _, pattern := range c.Checks {
				f.componentPattern(file, c.Name, pattern)
			}
		}
		for _, r := range p.Recipients {
			if message, remedy := missing(f.catalog, r); message != "" {
				f.report(file, "recipients: "+message, remedy)
			} else {
				f.getsEverything(file, &p, r)
			}
		}
		if other, twice := urls[strings.ToLower(p.URL)]; twice && p.URL != "" {
			f.report(file, "url: the page "+other+" has the same address, and is shown there", "give each page its own")
		}
		urls[strings.ToLower(p.URL)] = p.Name
	}
}

// componentPattern reports a pattern that gives a component no check.
func (f *flaws) componentPattern(file, component, pattern string) {
	matching := f.catalog.Matching(pattern)
	counts := func(c events.Check) bool { return uptime.Counts(&f.catalog, pattern, c) }
	if slices.ContainsFunc(matching, counts) || f.matchesStopped(pattern) {
		return
	}
	what := fmt.Sprintf("component %s: %s", quoted(component), quoted(pattern))
	if len(matching) == 0 {
		f.report(file, what+" matches no check", "correct or remove it")
		return
	}
	f.report(file, what+" has only checks of certificates and domains, which count only if you name them",
		"add another check, or write "+matching[0].String())
}

// getsEverything reports a recipient of a page that gets all outages, too, although its file doesn't say so.
func (f *flaws) getsEverything(file string, p *events.StatusPage, recipient string) {
	switch r := f.catalog.Recipient(recipient); {
	case !r.GetsAllByDefault():
	case events.IsChannel(recipient) && r.OperatorBy == "":
		f.report(file, "recipients: "+recipient+" also gets all outages, because an older release has read its file",
			"finish the upgrade; if the file is in an applied folder, apply that again")
	case events.IsChannel(recipient):
		f.report(file, "recipients: "+recipient+" counts as the team's own channel and gets all outages, because there is no other operator",
			"if customers read it, add a file for your team to "+AlertDir+`; otherwise write "operator: true" into `+recipientFile(r.Address))
	case !p.Login:
		f.report(file, "recipients: "+recipient+" also gets all outages, because it has a file in "+AlertDir,
			"if customers read it, remove "+recipientFile(r.Address)+`; otherwise write hosts: "*" and "operator: true" into that file`)
	}
}

// leftPage reports a channel that a page used to name. No file shows why it gets no outages.
func (f *flaws) leftPage(r events.Recipient) {
	effect := "so it gets only what names it"
	if r.Operator {
		effect = "and gets all outages because there is no other operator"
	}
	f.report(recipientFile(r.Address), r.Address+" was the channel of a status page, "+effect,
		`if customers read it, remove the file ("hosts: off" will do while another file names it); otherwise write "operator: true" into it`)
}
