package main

import (
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// checkArg is a check on the command line.
type checkArg struct{ events.Check }

// UnmarshalText reads HOST/TEST.
func (c *checkArg) UnmarshalText(text []byte) (err error) {
	host, test, _ := strings.Cut(string(text), "/")
	if ascii, ok := confdir.ASCIIHost(host); ok && events.ValidateHost(host) != nil {
		text = []byte(ascii + "/" + test)
	}
	c.Check, err = events.ParseCheck(string(text))
	return err
}
