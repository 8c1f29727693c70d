package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins"
)

// completeCmd prints completions of the last argument, for packaging/completion.bash. It has to be fast, so it uses no network and reads
// only two levels of one folder.
type completeCmd struct {
	Words []string `arg:"" optional:"" passthrough:"" help:"The words after \"dmonitor\"; the last one is to be completed."`
}

// Run prints one completion per line.
func (c completeCmd) Run(a *app, k *kong.Context) error {
	words := c.Words
	if len(words) > 0 && words[0] == "--" {
		words = words[1:]
	}
	e, _ := a.env() // Other commands report errors in the environment.
	for _, s := range complete(k.Model.Node, words, e.Config) {
		fmt.Fprintln(a.stdout, s)
	}
	return nil
}

// complete returns the sorted completions of the last word: commands, flags, values, and the hosts, tests and checks in the configuration
// folder. If there are none, the word can be anything, for example a file.
func complete(root *kong.Node, words []string, config string) []string {
	if len(words) == 0 {
		words = []string{""}
	}
	last := words[len(words)-1]
	at := place{node: root}
	for _, w := range words[:len(words)-1] {
		at.step(w)
	}
	var all []string
	switch {
	case at.value != nil:
		all = at.value.EnumSlice()
	case strings.HasPrefix(last, "-") && !at.literal:
		all = at.flags()
	default:
		all = slices.Concat(at.commands(), at.positional(config))
	}
	// A flag without a list of values has an empty one.
	all = slices.DeleteFunc(all, func(s string) bool { return s == "" || !strings.HasPrefix(s, last) })
	slices.Sort(all)
	return slices.Compact(all)
}

// place is the position in the command line after some words.
type place struct {
	node    *kong.Node
	args    int         // positional arguments so far
	value   *kong.Value // the flag that needs a value next; nil: none does
	literal bool        // after "--": no more flags
}

func (p *place) step(word string) {
	switch {
	case p.value != nil:
		p.value = nil
	case p.literal || !strings.HasPrefix(word, "-") || word == "-":
		for _, child := range p.node.Children {
			if child.Name == word && p.args == 0 {
				p.node = child
				return
			}
		}
		p.args++
	case word == "--":
		p.literal = true
	case !strings.Contains(word, "="):
		for _, f := range p.all() {
			if (word == "--"+f.Name || f.Short != 0 && word == "-"+string(f.Short)) && !f.IsBool() && !f.IsCounter() {
				p.value = f.Value
			}
		}
	}
}

// all returns the flags that are allowed here: those of the command, of its parents, and of the default command if none is named.
func (p *place) all() (flags []*kong.Flag) {
	for _, group := range p.node.AllFlags(true) {
		flags = append(flags, group...)
	}
	if d := p.node.DefaultCmd; d != nil {
		flags = append(flags, d.Flags...)
	}
	return flags
}

func (p *place) flags() (names []string) {
	for _, f := range p.all() {
		if !f.Hidden {
			names = append(names, "--"+f.Name)
		}
	}
	return names
}

func (p *place) commands() (names []string) {
	if p.args > 0 {
		return nil
	}
	for _, child := range p.node.Children {
		if !child.Hidden {
			names = append(names, child.Name)
		}
	}
	return names
}

// positional returns the values that the next positional argument may have, by the argument's name.
func (p *place) positional(config string) []string {
	node := p.node
	if node.DefaultCmd != nil {
		node = node.DefaultCmd
	}
	i := p.args
	if last := len(node.Positional) - 1; i > last && last >= 0 && node.Positional[last].IsCumulative() {
		i = last
	}
	if i >= len(node.Positional) {
		return nil
	}
	arg := node.Positional[i]
	hosts := hostsIn(config)
	switch strings.ToLower(arg.Name) {
	case "host":
		return hosts
	case "group":
		return names(filepath.Join(config, confdir.GroupsDir), events.ValidateGroup)
	case "recipient":
		return recipientsIn(config)
	case "test":
		var tests []string
		for _, name := range plugins.Names() {
			tests = append(tests, strings.TrimPrefix(name, "check_"))
		}
		for _, h := range hosts {
			tests = append(tests, testsOf(config, h)...)
		}
		return tests
	case "check", "host/test", "host[/test]", "pattern":
		var checks []string
		if arg.Name == "pattern" || arg.Name == "host[/test]" { // a host without a test is allowed, too
			checks = append(slices.Clone(hosts), groupsIn(config)...)
		}
		for _, h := range hosts {
			for _, t := range testsOf(config, h) {
				checks = append(checks, h+"/"+t)
			}
		}
		return checks
	default:
		return arg.EnumSlice()
	}
}

// hostsIn lists the hosts in the folder. It skips what it can't read, and names that are no valid hosts.
func hostsIn(config string) []string {
	return names(filepath.Join(config, "hosts.d"), events.ValidateHost)
}

// groupsIn lists the groups in the folder as patterns: @web.
func groupsIn(config string) (all []string) {
	for _, name := range names(filepath.Join(config, confdir.GroupsDir), events.ValidateGroup) {
		all = append(all, events.GroupPrefix+name)
	}
	return all
}

// recipientsIn lists the recipients that have a file: mail addresses, and CHANNEL/NAME.
func recipientsIn(config string) []string {
	dir := filepath.Join(config, confdir.AlertDir)
	all := names(dir, events.ValidateRecipient)
	for _, channel := range names(dir, events.ValidateChannel) {
		for _, name := range names(filepath.Join(dir, channel), func(s string) error { return events.ValidateRecipient(channel + "/" + s) }) {
			all = append(all, channel+"/"+name)
		}
	}
	return all
}

func testsOf(config, host string) []string {
	return names(filepath.Join(config, "hosts.d", host), events.ValidateTest)
}

func names(dir string, valid func(string) error) (out []string) {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if valid(e.Name()) == nil && !confdir.Ignored(e.Name()) {
			out = append(out, e.Name())
		}
	}
	return out
}
