// Package sitelist finds the addresses of websites in a text that somebody has pasted from a spreadsheet or a mail. It is pure.
//
// Each line that isn't blank has a site, repeats one, or is returned as skipped. Words beside an address, such as a customer's name, are
// ignored, unless they could be the rest of a URL with white space. Those that look like a host, as J.Smith does, are returned as skipped.
package sitelist

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/dmonitor/dmonitor/internal/base/plaintext"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of one list.
const (
	MaxSites = 1000
	MaxBytes = 512 << 10
)

// List is what a text has.
type List struct {
	Sites   []Site // each URL once, in the order of the text
	Skipped []Skipped
}

// Skipped is a line from which no site was taken, or a word that only looks like a host.
type Skipped struct {
	Line  int
	Text  string // its beginning, without a login
	Why   string
	Wrong bool // it has an address with a mistake; false: it has none, as a heading
}

var (
	errNoAddress = errors.New("no address; a name without a dot needs http:// or https://")
	errComment   = errors.New("a comment")
)

// Read returns the sites in a text. It refuses a text that is too long.
func Read(text string) (List, error) {
	if len(text) > MaxBytes {
		return List{}, refusal.Newf(refusal.TooLarge, "the list has more than %d KiB; take only its column of addresses, or divide it", MaxBytes>>10)
	}
	text = strings.Map(visible, string(plaintext.Of([]byte(text))))
	cell := cellPattern(text)
	var list List
	seen := map[string]bool{}
	for i, line := range strings.Split(text, "\n") {
		if !strings.ContainsFunc(line, isAlphanumeric) { // such as an empty row: ;;;
			continue
		}
		sites, doubtful, err := sitesIn(line, cell)
		for _, word := range doubtful {
			list.Skipped = append(list.Skipped, Skipped{Line: i + 1, Text: events.Excerpt(word), Why: "probably no host; if it is one, write https:// before it"})
		}
		if err != nil {
			shown := events.Excerpt(login.ReplaceAllString(strings.Join(strings.Fields(line), " "), "://"+events.Masked+"@"))
			isText := errors.Is(err, errNoAddress) || errors.Is(err, errComment)
			list.Skipped = append(list.Skipped, Skipped{Line: i + 1, Text: shown, Why: err.Error(), Wrong: !isText})
		}
		for _, s := range sites {
			if !seen[s.URL] {
				seen[s.URL] = true
				s.Line = i + 1
				list.Sites = append(list.Sites, s)
			}
		}
	}
	if len(list.Sites) > MaxSites {
		return List{}, refusal.Newf(refusal.TooLarge, "the list has %d addresses, and at most %d are allowed; divide it", len(list.Sites), MaxSites)
	}
	return list, nil
}

// visible drops the characters without width that mails and web pages put into addresses.
func visible(r rune) rune {
	if unicode.Is(unicode.Cf, r) {
		return -1
	}
	return r
}

func isAlphanumeric(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

var (
	login = regexp.MustCompile(`://[^/\s]*@`)
	// pause separates in any text: "a.example, b.example", "| a.example |", or the parts of "[Shop](https://a.example)".
	pause = regexp.MustCompile(`[,;|] |\]\(`)
)

// cellPattern returns what matches one cell of a line. A URL may have commas and semicolons. So they separate cells only if some line has
// one where no path or query can be meant, as in "Customer;URL" or "https://a.example/,Acme".
func cellPattern(text string) *regexp.Regexp {
	separators := []string{`\t`}
	for _, s := range []string{",", ";", "|"} {
		if regexp.MustCompile(`(?m)^([^/?\n]*(//[^/?\n]*)?/?[` + s + `]\S|[^?\n]*[` + s + `]https?://)`).MatchString(text) {
			separators = append(separators, s)
		}
	}
	return regexp.MustCompile(`"[^"]*"|<[^>]*>|[^"<` + strings.Join(separators, "") + `]+`)
}

// sitesIn returns the sites of a line and its doubtful words, or none and why.
func sitesIn(line string, cell *regexp.Regexp) (all []Site, doubtful []string, err error) {
	if strings.HasPrefix(strings.TrimSpace(line), "#") {
		return nil, nil, errComment
	}
	cells := cell.FindAllString(pause.ReplaceAllString(line, "\t"), -1)
	for _, text := range cells {
		words := strings.Fields(text)
		sites, others, err := sitesAmong(words, len(cells) == 1 && len(words) == 1)
		if err != nil {
			return nil, nil, err
		}
		all = append(all, sites...)
		doubtful = append(doubtful, others...)
	}
	if len(all)+len(doubtful) == 0 {
		return nil, nil, errNoAddress
	}
	hasURL := map[string]bool{}
	for _, s := range all {
		hasURL[s.Host] = hasURL[s.Host] || !s.isBare
	}
	isLabel := func(s Site) bool { return s.isBare && hasURL[s.Host] } // Mails have links as: a.example<http://a.example/>
	return slices.DeleteFunc(all, isLabel), doubtful, nil
}

// sitesAmong returns the sites among the words of one cell.
func sitesAmong(words []string, isAlone bool) (all []Site, doubtful []string, err error) {
	mayGoOn := false // the last word is an address, and the next one could belong to it
	for _, word := range words {
		address := trimmed(word)
		isRemark := strings.IndexAny(word, "(-–—#") == 0
		if mayGoOn && !isRemark && !hasScheme(address) {
			return nil, nil, errors.New("the URL has white space; write %20 for a space, or put the other words into brackets")
		}
		mayGoOn = false
		if !hasScheme(address) && !looksLikeHost(address) {
			continue
		}
		if !hasScheme(address) && isDoubtful(address, isAlone) {
			doubtful = append(doubtful, address)
			continue
		}
		site, err := Parse(address)
		if err != nil {
			return nil, nil, err
		}
		all = append(all, site)
		hasPath := strings.ContainsAny(strings.Replace(address, "://", "", 1), "/?")
		mayGoOn = strings.HasSuffix(word, address) && (hasPath || !strings.Contains(site.Host, "."))
	}
	return all, doubtful, nil
}

// trimmed returns a word without the bullets, quotes, brackets and punctuation around it.
func trimmed(word string) string {
	word = strings.TrimLeftFunc(word, func(r rune) bool { return !isAlphanumeric(r) && r != '.' && r != '/' })
	word = strings.TrimRight(word, `.,;:!?*|>"'“”‘’«»`+"`")
	for _, pair := range []string{"()", "[]"} {
		if strings.Count(word, pair[1:]) > strings.Count(word, pair[:1]) {
			word = strings.TrimSuffix(word, pair[1:])
		}
	}
	return word
}
