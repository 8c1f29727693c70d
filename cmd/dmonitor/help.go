package main

import "github.com/alecthomas/kong"

// helpGroups has the title for each value of the tag "group" in commands.
var helpGroups = []kong.Group{
	{Key: "daily", Title: "Every day:"},
	{Key: "config", Title: "Configuring:"},
	{Key: "oncall", Title: "On call:"},
	{Key: "cluster", Title: "The cluster:"},
}

// printHelp prints the help, with groups only in the list of all commands. By itself, kong would list the commands of "dmonitor creds"
// under the title "The cluster".
func printHelp(options kong.HelpOptions, k *kong.Context) error {
	for command := k.Selected(); command != nil; command = command.Parent {
		command.Group = nil
	}
	return kong.DefaultHelpPrinter(options, k)
}
