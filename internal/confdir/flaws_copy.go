package confdir

import (
	"regexp"
	"strings"
)

var (
	// extension ends the names that people, editors and package tools give to copies of files.
	extension = regexp.MustCompile(`(?i)[._-](bak|bkp|backup|copy|orig|original|old|new|rej|save|saved|tmp|temp|sw[a-p]|off|disabled|dist|sample|` +
		`rpm(new|save|orig)|ucf-\w+|txt|ya?ml|json|conf|cfg|\d{4}-?\d\d-?\d\d)([._-]?\d+)*$`)
	// domainWithDot is a mail address whose domain has several labels.
	domainWithDot = regexp.MustCompile(`@.+\.`)
)

// copies reports recipients and hosts that seem to be copies of files, such as ops@example.com.bak. Their names are valid, so they count.
func (f *flaws) copies() {
	for _, r := range f.catalog.Recipients {
		if meant := extension.ReplaceAllString(r.Address, ""); meant != r.Address && domainWithDot.MatchString(meant) {
			f.report(recipientFile(r.Address), "mails go to "+r.Address+", because the whole name of the file is the address",
				"rename it to "+meant+"; if it is a copy, remove it or end its name with ~")
		}
	}
	hosts := map[string]bool{}
	for c := range f.catalog.Checks {
		hosts[c.Host] = true
	}
	for _, d := range f.catalog.Sorted() {
		// Hosts such as db1-old are common, so only a copy beside its original counts, and only with a dot.
		i := strings.LastIndexByte(d.Host, '.')
		if i > 0 && d.Group == "" && hosts[d.Host[:i]] && f.catalog.Hosts[d.Host].Address == "" && extension.FindString(d.Host[i:]) == d.Host[i:] {
			f.report(FileOf(d), "checks a host named "+d.Host+", although its folder seems to be a copy", "remove the folder, or end its name with ~")
		}
	}
}
