package main

import (
	"bytes"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/editor"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/plugins"
)

// forURL returns the command for the web check of a URL: the URL's host, and a test that is named after its path.
func (c addCmd) forURL() (addCmd, error) {
	u, err := url.Parse(c.Host)
	switch {
	case confdir.HasWhiteSpace(c.Host):
		return c, hintError{fmt.Errorf("%w: the URL has white space", proc.ErrUsage), "write %20 for a space; for several URLs, use: dmonitor add -"}
	case err != nil || u.Hostname() == "" || u.Scheme != "http" && u.Scheme != "https": // It may have a password, so it isn't repeated.
		return c, hintError{fmt.Errorf("%w: that is neither a host nor the URL of a web page", proc.ErrUsage), "write for example: dmonitor add https://shop.example.com/health"}
	case len(c.Tests) > 1:
		return c, hintError{fmt.Errorf("%w: a URL makes one check", proc.ErrUsage), "give it one name, or none"}
	case len(c.Tests) == 0:
		c.Tests = []string{editor.TestOfPath(u.Path)}
	}
	c.url, c.Host = c.Host, u.Hostname()
	return c, nil
}

// webContent writes the keys of a web check.
func (c addCmd) webContent(b *bytes.Buffer) {
	fmt.Fprintf(b, "url: %s\n", plainOrQuoted(c.url))
	for _, list := range []struct {
		key        string
		conditions []string
	}{{"assert", c.Assert}, {"warn", c.Warn}} {
		if len(list.conditions) > 0 {
			fmt.Fprintf(b, "%s:\n", list.key)
		}
		for _, condition := range list.conditions {
			fmt.Fprintf(b, "  - %s\n", plainOrQuoted(condition))
		}
	}
}

// plainOrQuoted writes a URL or a condition as people do in YAML: in quotes only if it needs them.
func plainOrQuoted(s string) string {
	plain := s != "" && (s[0] == '$' || 'a' <= s[0] && s[0] <= 'z') && !strings.Contains(s+" ", ": ") && !strings.Contains(s, " #") &&
		!strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r > '~' })
	if plain {
		return s
	}
	return inQuotes(s)
}

// webArgs returns the arguments of the web check.
func (c addCmd) webArgs() []string {
	args := []string{"--url=" + c.url}
	for _, condition := range c.Assert {
		args = append(args, "--assert="+condition)
	}
	for _, condition := range c.Warn {
		args = append(args, "--warn="+condition)
	}
	return args
}

// noteWhoAnswers prints a note if the new web check won't see the page that its URL names.
func (a *app) noteWhoAnswers(preview plugins.Preview) {
	if preview.OtherSite != "" {
		fmt.Fprintf(a.stdout, "note: the URL redirects to another site, %s, so the check tests that site. "+
			"If that is a login page, check a URL that needs no login.\n", preview.OtherSite)
	}
	if preview.Challenger != "" {
		fmt.Fprintf(a.stdout, "note: %s answers with a bot challenge, so the check can't see the page. Exempt the nodes from it.\n", preview.Challenger)
	} else if preview.Failure != "" {
		fmt.Fprintf(a.stdout, "note: the first request from this machine has failed: %s\n", preview.Failure)
	}
}

// webRuns says what the new web check does.
func (c addCmd) webRuns() string {
	if all := slices.Concat(c.Assert, c.Warn); len(all) > 0 {
		return "requests the page, and tests: " + strings.Join(all, "; ")
	}
	return `requests the page, and wants the status 2xx; to test its content, add a line such as: assert: $.status == "UP"`
}
