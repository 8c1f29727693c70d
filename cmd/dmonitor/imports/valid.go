package imports

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"testing/fstest"
	"unicode/utf8"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins"
)

// maxMore is how many arguments a check may get when it is written or run: its host and the names of secrets.
const maxMore = 4

// refused returns why dmonitor would refuse a check, or would check another host with it; empty if it wouldn't. So one such check becomes a
// note before anything is written, and spoils no others.
func (d *draft) refused(c *check) (problem string) {
	if address := cmp.Or(c.host.address, c.host.name); c.address && !isAddress(address) {
		return fmt.Sprintf("its host %s is no name or address that dmonitor can use", events.Excerpt(shownURL("//" + address)[2:]))
	}
	if len(c.args) > events.MaxArgs-maxMore {
		return fmt.Sprintf("it has %d arguments; write a script plugins/check_NAME that contains them", len(c.args))
	}
	size := 0
	for _, a := range c.args {
		if strings.Contains(a, "\x00") || !utf8.ValidString(a) {
			return "one of its arguments is no text"
		}
		size += len(a)
		if len(a) > events.MaxArgLen || size > confdir.MaxFile/4 {
			return "its arguments are too long; write a script plugins/check_NAME that contains them"
		}
	}
	if c.keys != "" {
		problem = refusedFile("check", c.keys)
	} else if err := accepts(c.plugin, c.args); err != nil && d.programs[c.plugin] == nil {
		problem = err.Error()
	}
	if problem != "" {
		return "dmonitor would refuse it: " + problem
	}
	return ""
}

// accepts returns the error with which an included plugin refuses arguments.
func accepts(plugin string, args []string) error {
	if i := slices.Index(args, loginOption); i >= 0 && i+1 < len(args) { // The prober replaces it.
		args = slices.Concat(args[:i], args[i+2:])
	}
	return plugins.Validate(plugin, "example.com", args)
}

// refusedFile returns the first mistake in a file of a host's folder; empty if there is none.
func refusedFile(name, text string) string {
	folder := fstest.MapFS{
		path.Join(confdir.HostsDir, "example.com", "ping"): {Mode: modePlain},
		path.Join(confdir.HostsDir, "example.com", name):   {Data: []byte(text), Mode: modePlain},
	}
	if _, problems := confdir.Read(folder, confdir.Defaults{Interval: defaultInterval, Timeout: defaultTimeout, Agree: 2}); len(problems) > 0 {
		return problems[0].Message
	}
	return ""
}
