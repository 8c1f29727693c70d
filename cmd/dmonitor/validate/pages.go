package validate

import (
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// notesOnPages lists where customers would read something else than the author of a status page expects.
func notesOnPages(s confdir.Snapshot) (notes []string) {
	for _, p := range s.Pages {
		dir := path.Join(confdir.StatusDir, p.Name)
		for _, c := range aloneInGroup(p.Components) {
			group, name, _ := strings.Cut(c.Name, "/")
			notes = append(notes, fmt.Sprintf("%s/%s: the slash in %q makes a group: customers see %q under the heading %q; "+
				"if that is one name, write %q: {name: %[3]q, checks: [...]}", dir, confdir.PageFile, c.Name, name, group, group+"-"+name))
		}
		if p.Report != "" && len(p.Recipients) == 0 && p.Mail == nil {
			notes = append(notes, fmt.Sprintf("%s/%s: nobody gets the report; add recipients, or subscribe: mail", dir, confdir.PageFile))
		}
		unneeded := func(key string) bool {
			return p.Mail == nil && words.OfSignup(key) || p.Report == "" && words.OfReport(key)
		}
		if keys := slices.DeleteFunc(words.Words{Language: p.Language, Own: p.Words}.Untranslated(), unneeded); len(keys) > 0 {
			notes = append(notes, fmt.Sprintf("%s/%s: the page's language is %s, but customers get %d of %d texts in English; add %s",
				dir, words.File, p.Language, len(keys), len(slices.DeleteFunc(words.Keys(), unneeded)), phrase.Few(keys, 10)))
		}
	}
	return notes
}

// notesOnPublic lists the public maintenance that no page announces, be the page in this folder or in another source.
func notesOnPublic(folder fs.FS, s confdir.Snapshot, m *mergedFolder, node string) []string {
	if m != nil {
		return source.UnseenMaintenance(folder, s, m.next, source.AllSources, time.Now())
	}
	return source.UnseenMaintenance(folder, s, s.Catalog(node), source.FolderAlone, time.Now())
}

// aloneInGroup returns the components whose group may be an accident. Who writes a second one, or a name, knows about groups.
func aloneInGroup(all []events.Component) (alone []events.Component) {
	size := map[string]int{}
	for _, c := range all {
		if group, _, ok := strings.Cut(c.Name, "/"); ok {
			size[group]++
		}
	}
	for _, c := range all {
		if group, _, ok := strings.Cut(c.Name, "/"); ok && size[group] == 1 && c.Title == "" {
			alone = append(alone, c)
		}
	}
	return alone
}
