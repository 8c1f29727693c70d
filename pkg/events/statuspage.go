package events

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Limits of status pages. With them, the pages of one node fit into a message.
const (
	MaxPages      = 200      // of one node
	MaxPagesBytes = 2 << 20  // of all their files
	MaxComponents = 100      // of one page
	MaxPageText   = 100      // bytes of a title, or of the name of a component
	MaxLogo       = 64 << 10 // bytes
	MaxStyle      = 16 << 10 // bytes
	MaxPageAfter  = 24 * time.Hour

	maxOwnText  = 1000     // bytes of one text in Words
	maxOwnWords = 24 << 10 // bytes of all its keys and texts
)

// What status pages have on the bus besides their configuration. Package internal/store has the messages.
const (
	RecordUpdate      RecordKind = "update"      // what a person wrote about an incident
	RecordMaintenance RecordKind = "maintenance" // public maintenance that has begun

	SubjectIncident = "_dmonitor.incident." // + <operator>: a request to list incidents, or to write about one; one node answers
	SubjectUpdated  = "_dmonitor.updated"   // an update was stored; no body

	BulletinIncident BulletinKind = "incident" // for customers: an update of an incident, or the report of a status page
)

// StatusPage is a folder in status.d.
type StatusPage struct {
	Name       string            `json:"name"`
	Title      string            `json:"title"`
	URL        string            `json:"url,omitempty"`  // where customers find it, without a final slash
	Home       string            `json:"home,omitempty"` // the site that it is about
	After      Millis            `json:"after_ms"`       // shorter outages open no incident
	Login      bool              `json:"login,omitempty"`
	Components []Component       `json:"components"`
	Recipients []string          `json:"recipients,omitempty"`
	Report     ReportMode        `json:"report,omitempty"` // which reports its recipients and subscribers get; empty: none
	LogoSVG    []byte            `json:"logo_svg,omitempty"`
	LogoPNG    []byte            `json:"logo_png,omitempty"`
	Style      string            `json:"style,omitempty"`
	Language   string            `json:"language,omitempty"`  // such as de; empty: English
	Words      map[string]string `json:"words,omitempty"`     // the page's own texts, by key
	Subscribe  string            `json:"subscribe,omitempty"` // where people subscribe to its updates
	Mail       *PageMail         `json:"mail,omitempty"`      // nil unless people subscribe by mail; Subscribe is empty then
	Edited     time.Time         `json:"edited"`              // when one of its files was last changed
	From       string            `json:"-"`                   // the source whose folder is in force; set by Merge
}

// Component is a part of a service, as customers know it.
type Component struct {
	Name   string   `json:"name"`            // its key: NAME or GROUP/NAME
	Title  string   `json:"title,omitempty"` // the name that customers see instead of NAME; it may have a slash
	Checks []string `json:"checks"`          // see ValidatePattern; none: only people set its state
}

// PageReport is the monthly report of a status page, for a mail with tables. All its texts are in the page's language.
type PageReport struct {
	Page    string        `json:"page"` // its name, by which the sender finds the logo
	Title   string        `json:"title"`
	Heading string        `json:"heading"`
	Tables  []ReportTable `json:"tables,omitempty"`
	URL     string        `json:"url,omitempty"`    // of the page
	Button  string        `json:"button,omitempty"` // leads there
}

// ReportTable lists the components or the incidents in a PageReport.
type ReportTable struct {
	Heading string      `json:"heading"`
	Rows    []ReportRow `json:"rows,omitempty"`
}

// ReportRow is a component or an incident.
type ReportRow struct {
	Name  string `json:"name"`
	Value string `json:"value,omitempty"`
	Note  string `json:"note,omitempty"`
}

// ValidatePage returns nil for a valid name of a status page. The rule is that of a test's name.
func ValidatePage(s string) error { return validateWord("page name", s, MaxTestLen, true) }

// ValidateLine returns an error unless s is one line of text that isn't blank.
func ValidateLine(what, s string, most int) error {
	if strings.TrimSpace(s) == "" || strings.ContainsAny(s, "\n\t") {
		return fmt.Errorf("%s: want one line of text", what)
	}
	return validateText(what, s, most)
}

// ValidateComponent returns nil for NAME and GROUP/NAME.
func ValidateComponent(s string) error {
	parts := strings.Split(s, "/")
	if len(parts) > 2 || slices.ContainsFunc(parts, func(p string) bool { return p == "" || p != strings.TrimSpace(p) }) {
		return fmt.Errorf("component %q: want NAME or GROUP/NAME, without spaces around the slash", Excerpt(s))
	}
	return ValidateLine("component", s, MaxPageText)
}

// ValidatePageURL returns an error unless s is empty or the address of a site.
func ValidatePageURL(s string) error {
	if s == "" {
		return nil
	}
	if u, err := url.Parse(s); err != nil || ValidateRunbook(s) != nil || u.Hostname() == "" || u.User != nil || strings.ContainsAny(s, "?# \"<>") {
		return fmt.Errorf("%q: want an address such as https://status.example.com, without a login, ? or #", Excerpt(s))
	}
	return nil
}

// languageTag is the form of a language in HTML and in mails.
var languageTag = regexp.MustCompile(`^[a-z]{2,3}(-[A-Za-z0-9]{2,8}){0,3}$`)

func validateLanguage(s string) error {
	if s != "" && !languageTag.MatchString(s) {
		return fmt.Errorf("language: %q: want a tag such as en, de or pt-BR", Excerpt(s))
	}
	return nil
}

func validateSubscribe(s string) error {
	if s == "" {
		return nil
	}
	if u, err := url.Parse(s); err == nil && !strings.ContainsAny(s, " \"<>") && ValidateLine("subscribe", s, maxRunbook) == nil {
		local, domain, _ := strings.Cut(u.Opaque, "@")
		if u.Scheme == "mailto" && local != "" && domain != "" || ValidateRunbook(s) == nil && u.Hostname() != "" && u.User == nil {
			return nil
		}
	}
	return fmt.Errorf("subscribe: %q: want an address such as https://lists.example.com/shop or mailto:join@example.com, without a login or spaces", Excerpt(s))
}

// validateWords accepts any key and any placeholder, because later releases add some.
func validateWords(all map[string]string) error {
	size := 0
	for _, key := range slices.Sorted(maps.Keys(all)) {
		if err := cmp.Or(ValidateLine("the key of a text", key, MaxPageText), ValidateLine(key, all[key], maxOwnText)); err != nil {
			return err
		}
		size += len(key) + len(all[key])
	}
	if size > maxOwnWords {
		return fmt.Errorf("the keys and texts have more than %d KiB", maxOwnWords>>10)
	}
	return nil
}

// Validate returns an error if a field breaks the rules.
func (p *StatusPage) Validate() error {
	if len(p.Components) > MaxComponents || len(p.Recipients) > MaxList || len(p.LogoSVG)+len(p.LogoPNG) > MaxLogo {
		return fmt.Errorf("more than %d components, %d recipients or %d bytes of a logo", MaxComponents, MaxList, MaxLogo)
	}
	err := cmp.Or(ValidatePage(p.Name), ValidateLine("title", p.Title, MaxPageText), ValidatePageURL(p.URL), ValidatePageURL(p.Home),
		inRange("after", p.After, 0, MaxPageAfter), validateText("style", p.Style, MaxStyle), validateTime("edited", p.Edited),
		validateLanguage(p.Language), validateSubscribe(p.Subscribe), validateWords(p.Words), p.validateMail())
	for _, c := range p.Components {
		err = cmp.Or(err, ValidateComponent(c.Name))
		if c.Title != "" {
			err = cmp.Or(err, ValidateLine("the name of a component", c.Title, MaxPageText))
		}
		for _, pattern := range c.Checks {
			err = cmp.Or(err, ValidatePattern(pattern))
		}
	}
	for _, r := range p.Recipients {
		err = cmp.Or(err, validateStoredRecipient(r))
	}
	return err
}

func validatePages(all []StatusPage) error {
	for i := range all {
		if err := all[i].Validate(); err != nil {
			return fmt.Errorf("status page %s: %w", Excerpt(all[i].Name), err)
		}
	}
	return nil
}

func tidyPages(all []StatusPage) (out []StatusPage) {
	for _, p := range all {
		p.After, p.Edited, p.Components, p.From = p.After.round(), stamp(p.Edited), neverNull(slices.Clone(p.Components)), ""
		p.Recipients, p.LogoSVG, p.LogoPNG = omitEmpty(p.Recipients), omitEmpty(p.LogoSVG), omitEmpty(p.LogoPNG)
		for i := range p.Components {
			p.Components[i].Checks = neverNull(p.Components[i].Checks)
		}
		if len(p.Words) == 0 {
			p.Words = nil
		}
		p.Mail = p.Mail.tidied()
		out = append(out, p)
	}
	return out
}

// mergePages returns the newest copy of each page, sorted by name; nil if there are none.
func mergePages(sorted []Contribution) (all []StatusPage) {
	for i := range sorted {
		for _, p := range sorted[i].Pages {
			p.From, p.Edited = sorted[i].Node, editTime(p.Edited, sorted[i].Time)
			switch at, ok := slices.BinarySearchFunc(all, p.Name, func(p StatusPage, name string) int { return strings.Compare(p.Name, name) }); {
			case !ok:
				all = slices.Insert(all, at, p)
			case p.Edited.After(all[at].Edited):
				all[at] = p
			}
		}
	}
	return all
}

// PublicReason reports whether the reason of a silence or a maintenance window is for customers, and returns their part of it. Such a reason
// begins with "public:", in any case.
func PublicReason(because string) (text string, ok bool) {
	word, text, ok := strings.Cut(because, ":")
	if !ok || !strings.EqualFold(strings.TrimSpace(word), "public") {
		return "", false
	}
	return strings.TrimSpace(text), true
}
