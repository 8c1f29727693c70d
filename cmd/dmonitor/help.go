package main

import (
	"fmt"
	"slices"

	"github.com/alecthomas/kong"

	"github.com/dmonitor/dmonitor/internal/proc"
)

// helpGroups has the title for each value of the tag "group" in commands.
var helpGroups = []kong.Group{
	{Key: "daily", Title: "Every day:"},
	{Key: "config", Title: "Configuring:"},
	{Key: "oncall", Title: "On call:"},
	{Key: "cluster", Title: "The cluster:"},
}

// takeVariables has the commands whose help ends with the environment variables.
var takeVariables = []string{"run", "bus", "prober"}

// printHelp prints the help, with groups only in the list of all commands. By itself, kong would list the commands of "dmonitor creds"
// under the title "The cluster".
func printHelp(options kong.HelpOptions, k *kong.Context) error {
	for command := k.Selected(); command != nil; command = command.Parent {
		command.Group = nil
	}
	if err := kong.DefaultHelpPrinter(options, k); err != nil {
		return err
	}
	if slices.Contains(takeVariables, k.Command()) {
		fmt.Fprint(k.Stdout, "\nEnvironment variables:\n")
		proc.Help(k.Stdout)
	}
	return nil
}
