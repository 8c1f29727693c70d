package main

import (
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/pingsecret"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

// checkView is what `dmonitor checks HOST/TEST --json` prints.
type checkView struct {
	view.CheckRow
	Edited   time.Time       `json:"edited"`          // when the file was last changed
	Command  []string        `json:"command"`         // what the nodes run
	Settings []checkSetting  `json:"settings"`        // of the check, and of its host
	Beats    *beatsView      `json:"beats,omitempty"` // of a heartbeat check
	Notified view.Escalation `json:"notified"`        // as `dmonitor whom --json`, for now
}

// checkSetting is a value that is in force, and where it comes from.
type checkSetting struct {
	Name   string `json:"name"`
	Value  string `json:"value"`
	Source string `json:"source"`         // a file, perhaps of another node, or where the default comes from
	Line   int    `json:"line,omitempty"` // in that file, if it is on this machine
}

// show prints the settings of one check.
func (i *inventory) show(a *app, asJSON bool, check events.Check, now time.Time) error {
	d := i.Catalog.Checks[check]
	d.Run, _, _ = d.Shown()
	v := checkView{CheckRow: i.Checks(check.String(), now)[0], Edited: d.Edited, Command: append([]string{plugin.Prefix + d.Plugin}, d.Args...)}
	if len(d.Args) == 0 {
		v.Command = append(v.Command, d.Host)
	}
	dir := os.DirFS(i.env.Config)
	v.Settings = settingsOf(i.Catalog, check, func(file string, edited time.Time) (map[string]int, bool) { return confdir.Lines(dir, file, edited) })
	v.Notified = view.Whom(i.Catalog, i.Silences, check, now.Truncate(time.Millisecond))
	if i.Board != nil && isOnNode(&i.env) && pingsecret.CheckNeeds(d) {
		a.provideBeatSecret(&i.env)
	}
	var err error
	if v.Beats, err = i.heartbeat(a, d, now); err != nil {
		return err
	}
	if asJSON {
		return printJSON(a.stdout, v, nil)
	}
	v.print(a.stdout)
	if i.changed(dir, d) {
		fmt.Fprintf(a.stdout, "\nnote: %s has been changed and isn't in force yet; dmonitor validate lists its mistakes\n", v.File)
	}
	return nil
}

// changed reports whether this node's file differs from the one of this node that is in force.
func (i *inventory) changed(dir fs.FS, d events.Definition) bool {
	info, err := fs.Stat(dir, confdir.FileOf(d))
	return err == nil && d.From == i.env.Node && !info.ModTime().Equal(d.Edited)
}

func (v *checkView) print(w io.Writer) {
	fmt.Fprintf(w, "%s: %s\n", v.Check, condition(v.CheckRow))
	if v.Quiet != nil {
		fmt.Fprintf(w, "  until %s%s\n", moment(v.Quiet.Until), reason(v.Quiet.Because))
	}
	if v.File == "" {
		fmt.Fprint(w, "made on the page or by the API; dmonitor audit says by whom\n\n")
	} else {
		fmt.Fprintf(w, "defined by %s on %s, last changed %s\n\n", v.File, v.Node, moment(v.Edited))
	}
	var rows [][]string
	for _, s := range v.Settings {
		source := s.Source
		if s.Line > 0 {
			source = fmt.Sprintf("%s:%d", source, s.Line)
		}
		value := firstLine(s.Value)
		if value != s.Value {
			value += " ..."
		}
		rows = append(rows, []string{s.Name, events.Excerpt(value), source})
	}
	table(w, []string{"SETTING", "VALUE", "SET BY"}, rows)
	if v.Beats != nil {
		v.Beats.print(w, time.Now())
	} else {
		fmt.Fprintf(w, "\nThe nodes run: %s\n", commandLine(v.Command))
	}
	fmt.Fprint(w, "\nIf it goes down now, these are notified:\n")
	printEscalation(w, v.Notified)
}

// commandLine writes a command so that a shell reads the same arguments.
func commandLine(command []string) string {
	words := make([]string, len(command))
	for i, word := range command {
		words[i] = word
		if word == "" || strings.ContainsFunc(word, func(r rune) bool { return r <= ' ' || strings.ContainsRune("\"'\\$`!*?[](){}<>|&;#~", r) }) {
			words[i] = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		}
	}
	return strings.Join(words, " ")
}

// linesIn returns the line of each setting in a file that is in force; false if this machine hasn't got it.
type linesIn func(file string, edited time.Time) (map[string]int, bool)

// origin finds out where the settings of one file come from.
type origin struct {
	file, node string
	lines      map[string]int
	here       bool // the lines are known
}

// of returns the source of a setting. A value that the file doesn't set is a default. It is built in, or it comes from a variable in the
// environment of the node that has the file.
func (o origin) of(name, value, builtIn, variable string) checkSetting {
	s := checkSetting{Name: name, Value: value, Source: o.file, Line: o.lines[name]}
	switch {
	case s.Line > 0:
	case value == builtIn:
		s.Source = "default"
	case o.node == events.StoreName:
		s.Source = "page or API"
	case o.here && variable != "":
		s.Source = fmt.Sprintf("%s%s on %s", proc.Prefix, variable, o.node)
	case variable != "":
		s.Source = fmt.Sprintf("%s:%s, or %s%s there", o.node, o.file, proc.Prefix, variable)
	case !o.here:
		s.Source = o.node + ":" + o.file
	}
	return s
}

// settingsOf lists the settings of a check and of its host.
func settingsOf(c events.Catalog, check events.Check, lines linesIn) []checkSetting {
	d, h := c.Checks[check], c.Hosts[check.Host]
	var secrets []string
	d.Run, secrets, _ = d.Shown()
	o := origin{file: confdir.FileOf(d), node: d.From}
	o.lines, o.here = lines(o.file, d.Edited)
	about := confdir.HostFileOf(h)
	host := origin{file: about, node: h.From}
	if about != "" {
		host.lines, host.here = lines(about, h.Edited)
	}
	all := []checkSetting{o.of("plugin", d.Plugin, d.Test, ""), argsOf(d, h, o, host)}
	var optional []checkSetting // have no default, and follow the secrets
	for _, s := range setting.All {
		one := o.of(s.Key, cmp.Or(strings.Join(s.Words(&d), ", "), s.Default), s.Default, s.Variable)
		if s.Key == "timeout" && one.Line == 0 && one.Source != "default" && d.Timeout == d.Interval {
			one.Source = "no longer than the interval"
		}
		one.Source = cmp.Or(bySites(s.Key, &d), one.Source)
		if s.Default != "" {
			all = append(all, one)
		} else if one.Value != "" {
			optional = append(optional, one)
		}
	}
	if d.Plugin == events.BeatPlugin {
		all = beatSettings(o, d, all[2:])
	}
	add := func(o origin, name, value string) {
		if value != "" {
			all = append(all, o.of(name, value, "", ""))
		}
	}
	add(o, "secrets", strings.Join(secrets, ", "))
	all = append(all, optional...)
	add(host, "address", h.Address)
	add(host, "parents", strings.Join(h.Parents, ", "))
	if d.Note == "" {
		add(host, "note", h.Note)
	}
	add(host, "runbook", h.Runbook)
	for _, p := range h.AllPlans() {
		file := setting.File(h.Host, p.Group, confdir.MaintenanceFile)
		at, _ := lines(file, p.Edited)
		for n, w := range p.Windows {
			all = append(all, checkSetting{Name: "maintenance", Value: windowText(w), Source: file, Line: at[strconv.Itoa(n+1)]})
		}
	}
	return all
}

// bySites returns the source of a setting that follows from auto or check_from; empty for any other.
func bySites(key string, d *events.Definition) string {
	switch {
	case key == "nodes" && d.CheckFrom:
		return "check_from in " + confdir.ClusterFile
	case key != "agree" || d.OwnAgree:
		return ""
	case d.CheckFrom && d.Agree == 1:
		return "check_from leaves one site, which decides alone"
	case d.AutoAgree && d.Agree == 1:
		return "auto: one site runs this check, and decides alone"
	case d.AutoAgree:
		return "auto: several sites run this check"
	default:
		return ""
	}
}

// windowText writes a maintenance window as its file has it.
func windowText(w events.Window) string {
	text := oncall.Hours([]events.Window{w})
	if len(w.Days) > 0 { // it may last for days
		days, _, _ := strings.Cut(text, " ")
		text = days + " " + w.At + " " + cmp.Or(w.Zone, "UTC") + " for " + confdir.Duration(w.For.Duration())
	}
	return text + reason(w.Because)
}

// argsOf returns the plugin's arguments. Without args in the check's file, it gets the address in _host, or else the host's name.
func argsOf(d events.Definition, h events.HostFile, o, host origin) checkSetting {
	value := commandLine(d.Args)
	switch {
	case len(d.Args) == 0:
		return checkSetting{Name: "args", Value: d.Host, Source: "default"}
	case o.lines["args"] == 0 && value == h.Address:
		s := host.of("address", value, "", "")
		s.Name = "args"
		return s
	default:
		return o.of("args", value, "", "")
	}
}
