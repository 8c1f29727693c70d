package filedesk

import (
	"embed"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/confdir"
)

//go:embed all:examples
var examples embed.FS

// What the examples have in the place of the reader's own.
const (
	exampleHost = "www.example.com"
	exampleZone = "Europe/Berlin"
)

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
	text, _ := examples.ReadFile("examples/" + e.Name) // A test reads them all.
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

// Beside returns what to edit if the name of an example is taken. Most files can have any name, so the example stays a new file. A host has
// only one file for its windows, and the mail server shares its file with other settings.
func (f File) Beside(existing File) File {
	if path.Base(f.Name) == confdir.MaintenanceFile {
		return existing
	}
	if f.Name != confdir.ClusterFile {
		return f
	}
	if hasMailServer := strings.Contains("\n"+existing.Text, "\nsmtp_url"); !hasMailServer {
		existing.Text = strings.TrimLeft(strings.TrimRight(existing.Text, "\n")+"\n\n", "\n") + f.Text
	}
	return existing
}
