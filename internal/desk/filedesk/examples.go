package filedesk

import (
	"embed"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
)

//go:embed all:examples
var examples embed.FS

// What the examples have in the place of the reader's own.
const (
	exampleHost = "www.example.com"
	exampleZone = "Europe/Berlin"
)

// checkFromID is the second example for cluster.yaml, and its file in the folder examples.
const checkFromID = "check_from"

// Example is a file that works as it is, once it has the reader's own addresses and tokens.
type Example struct {
	ID    string
	Title string
	Name  string // of the file
}

// Examples returns all but those of channels.
func Examples() []Example {
	return []Example{
		{"status-page", "Status page", "status.d/shop/page"},
		{"maintenance", "Maintenance window", "hosts.d/" + exampleHost + "/" + confdir.MaintenanceFile},
		{"mail-server", "Mail server", confdir.ClusterFile},
		{checkFromID, "Hosts in a private network", confdir.ClusterFile},
		{"person", "Person", "people.d/ann"},
		{"rota", "Rota", "oncall.d/ops"},
	}
}

// ChannelExamples returns one for each included channel, sorted.
func ChannelExamples() (all []Example) {
	found, _ := fs.Glob(examples, "examples/"+confdir.AlertDir+"/*/*") // The pattern is valid.
	for _, file := range found {
		channel := path.Base(path.Dir(file))
		all = append(all, Example{channel, channel, strings.TrimPrefix(file, "examples/")})
	}
	return all
}

// ExampleOf returns the example with an id, and reports whether there is one.
func ExampleOf(id string) (Example, bool) {
	for _, e := range slices.Concat(Examples(), ChannelExamples()) {
		if e.ID == id {
			return e, true
		}
	}
	return Example{}, false
}

// Text returns the example as the manual shows it.
func (e Example) Text() string {
	file := e.Name
	if e.ID == checkFromID {
		file = checkFromID
	}
	text, _ := examples.ReadFile("examples/" + file) // A test reads them all.
	return string(text)
}

// For returns the example as a new file, with one of the reader's hosts and her time zone. The host may be empty.
func (e Example) For(host, zone string) File {
	if host == "" {
		host = exampleHost
	}
	text := e.Text()
	if strings.HasPrefix(e.Name, confdir.AlertDir+"/") {
		text += "zone: " + exampleZone + "   # for the times in messages\n"
	}
	hers := strings.NewReplacer(exampleHost, host, exampleZone, zone)
	return File{Name: hers.Replace(e.Name), Text: hers.Replace(text)}
}

// firstKey finds the first key of an example, after its comment.
var firstKey = regexp.MustCompile(`\n\w+`)

// Beside returns what to edit if the name of an example is taken. Most files can have any name, so the example stays a new file. A host has
// only one file for its windows, and all settings of the cluster share one file.
func (f File) Beside(existing File) File {
	if path.Base(f.Name) == confdir.MaintenanceFile {
		return existing
	}
	if f.Name != confdir.ClusterFile {
		return f
	}
	if hasIt := strings.Contains("\n"+existing.Text, firstKey.FindString(f.Text)); !hasIt {
		existing.Text = strings.TrimLeft(strings.TrimRight(existing.Text, "\n")+"\n\n", "\n") + f.Text
	}
	return existing
}
