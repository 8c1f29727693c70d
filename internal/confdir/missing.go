package confdir

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/plaintext"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// MissingRecipients lists the recipients of channels, the people and the rotas that a check, a rota, a person or another recipient names and that have no
// file. Another node may have the file. A mail address needs none.
func MissingRecipients(fsys fs.FS, s Snapshot) (problems Problems) {
	catalog := s.Catalog("")
	seen := map[string]bool{} // All hosts of a group have one file.
	for _, d := range catalog.Sorted() {
		file := FileOf(d)
		if seen[file] {
			continue
		}
		seen[file] = true
		for _, r := range d.Recipients {
			if message, remedy := missing(catalog, r); message != "" {
				problems = append(problems, Problem{
					File: file, Line: lineNamingRecipient(fsys, file, r), Message: "recipients: " + message, Remedy: remedy, Needs: neededFile(r),
				})
			}
		}
	}
	for _, r := range catalog.Recipients {
		for _, other := range r.Else {
			if message, remedy := missingElse(catalog, other); message != "" {
				file := recipientFile(r.Address)
				problems = append(problems, Problem{
					File: file, Line: lineNamingRecipient(fsys, file, other), Message: "else: " + message, Remedy: remedy, Needs: neededFile(other),
				})
			}
		}
	}
	for _, r := range catalog.Recipients {
		if message, remedy := missing(catalog, r.Address); message != "" {
			problems = append(problems, Problem{File: recipientFile(r.Address), Message: message, Remedy: remedy, Needs: neededFile(r.Address)})
		}
	}
	for _, in := range s.Inbound {
		for _, r := range in.Everybody() {
			if message, remedy := missing(catalog, r); message != "" {
				file := inboundFile(in.Name)
				problems = append(problems, Problem{
					File: file, Line: lineNamingRecipient(fsys, file, r), Message: "recipients: " + message, Remedy: remedy, Needs: neededFile(r),
				})
			}
		}
	}
	for _, r := range s.Rotas {
		for _, p := range r.Everybody() {
			if message, remedy := missing(catalog, p); message != "" {
				problems = append(problems, Problem{File: rotaFile(r.Name), Line: lineNaming(&r, p), Message: message, Remedy: remedy, Needs: neededFile(p)})
			}
		}
	}
	problems = append(problems, missingSteps(catalog)...)
	return slices.DeleteFunc(problems, func(p Problem) bool { return hasMistake(fsys, catalog, p.Needs) })
}

// hasMistake reports whether the file of a missing recipient is there, but not in the catalog. Its mistake is reported instead.
func hasMistake(fsys fs.FS, c events.Catalog, file string) bool {
	_, err := fs.Stat(fsys, file)
	name, isPerson := strings.CutPrefix(file, PeopleDir+"/")
	if !isPerson {
		return err == nil
	}
	if _, known := c.Logins.Person(name); known { // She only lacks steps.
		return false
	}
	_, programErr := fs.Stat(fsys, recipientFile(events.PersonRecipient(name))) // It may be for a program named person.
	return err == nil || programErr == nil
}

// neededFile returns the file that says how to reach a recipient.
func neededFile(recipient string) string {
	switch channel, name := events.ChannelOf(recipient); channel {
	case events.PersonChannel:
		return PersonFile(events.PersonName(recipient))
	case events.RotaChannel:
		return rotaFile(name)
	default:
		return path.Join(AlertDir, recipient)
	}
}

// missingElse is missing for the recipient of last resort, and for people in a rota. Nobody notices a typo there before it matters, so a mail address that is almost
// one with a file is reported, too.
func missingElse(c events.Catalog, recipient string, others ...string) (message, remedy string) {
	if channel, _ := events.ChannelOf(recipient); channel != "" {
		return missing(c, recipient)
	}
	local, domain, _ := strings.Cut(recipient, "@")
	meant := ""
	for _, r := range c.Recipients {
		others = append(others, r.Address)
	}
	for _, other := range others {
		if events.SameRecipient(other, recipient) {
			return "", ""
		}
		l, d, _ := strings.Cut(strings.ToLower(other), "@")
		if strings.EqualFold(d, domain) && Nearest(local, []string{l}) != "" || strings.EqualFold(l, local) && Nearest(domain, []string{d}) != "" {
			meant = other
		}
	}
	if meant != "" {
		return fmt.Sprintf("there is no %s", path.Join(AlertDir, recipient)), "did you mean " + meant + "? If not, create the file with the line \"hosts: off\""
	}
	return "", ""
}

// missing returns what is wrong with a recipient that another file names; empty if nothing is.
func missing(c events.Catalog, recipient string) (message, remedy string) {
	channel, rota := events.ChannelOf(recipient)
	if channel == events.PersonChannel {
		return missingPerson(c, recipient)
	}
	if channel == events.RotaChannel {
		if _, ok := c.Rotas[strings.ToLower(rota)]; ok {
			return "", ""
		}
		remedy = "create it: until then, " + oncall.WithoutRota(c)
		if meant := Nearest(rota, slices.Sorted(maps.Keys(c.Rotas))); meant != "" {
			remedy = "did you mean " + events.RotaChannel + "/" + meant + "?"
		}
		return fmt.Sprintf("there is no %s", rotaFile(rota)), remedy
	}
	if channel == "" || slices.ContainsFunc(c.Recipients, func(r events.Recipient) bool { return events.SameRecipient(r.Address, recipient) }) {
		return "", ""
	}
	var others []string
	for _, r := range c.Recipients {
		if other, _ := events.ChannelOf(r.Address); other != "" {
			others = append(others, strings.ToLower(r.Address))
		}
	}
	file := path.Join(AlertDir, recipient)
	if meant := Nearest(recipient, others); meant != "" {
		return fmt.Sprintf("there is no %s", file), "did you mean " + meant + "?"
	}
	return fmt.Sprintf("there is no %s", file), "create it: nobody knows how to reach this recipient"
}

// lineNamingRecipient returns the first line of a file that names a recipient, 0 if there is none. A misspelt name is often a part of
// the right one, which other lines and comments have.
func lineNamingRecipient(fsys fs.FS, file, recipient string) int {
	data, _ := fs.ReadFile(fsys, file) // Without the file, there is no line.
	separates := func(r rune) bool { return strings.ContainsRune(" \t\r,[]{}\"'", r) }
	for i, line := range strings.Split(string(plaintext.Of(data)), "\n") {
		line, _, _ = strings.Cut(" "+line, " #")
		if slices.Contains(strings.FieldsFunc(line, separates), recipient) {
			return i + 1
		}
	}
	return lineWith(fsys, file, recipient)
}

// lineWith returns the first line of a file that contains a text, 0 if there is none.
func lineWith(fsys fs.FS, file, text string) int {
	data, err := fs.ReadFile(fsys, file)
	if err != nil {
		return 0
	}
	for i, line := range strings.Split(string(plaintext.Of(data)), "\n") {
		if strings.Contains(line, text) {
			return i + 1
		}
	}
	return 0
}
