package proc

import (
	"strings"
	"testing"
)

// TestMailDomain: the sender's default is an address that other mail servers accept, if the machine knows its domain at all.
func TestMailDomain(t *testing.T) {
	for _, c := range []struct{ name, mailname, host, found, want string }{
		{"as /etc/mailname says", "example.com\n", "mon1", "mon1.example.org.", "example.com"},
		{"with a comment's worth of lines", " example.com \nother.example\n", "mon1", "", "example.com"},
		{"a short name there is of no use", "mon1\n", "mon1", "mon1.example.com.", "mon1.example.com"},
		{"nor is rubbish", "example.com <x>\n", "mon1.example.com", "", "mon1.example.com"},
		{"the host's name is a full one", "", "mon1.example.com", "", "mon1.example.com"},
		{"the host's full name is looked up", "", "mon1", "localhost mon1.example.com.", "mon1.example.com"},
		{"and has to be that of the host", "", "mon1", "dsl-17.provider.example.", "mon1"},
		{"localdomain is none", "", "mon1", "mon1.localdomain.", "mon1"},
		{"nothing is known", "", "mon1", "", "mon1"},
	} {
		if got := mailDomain(c.mailname, c.host, func(string) []string { return strings.Fields(c.found) }); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}

// TestDefaultSender: whatever this machine is called, there is one.
func TestDefaultSender(t *testing.T) {
	if got := DefaultSender(t.Context()); !strings.HasPrefix(got, "dmonitor@") || len(got) < 10 {
		t.Errorf("got %s", got)
	}
}
