package main

import "strings"

// lacksSince reports whether an error of the API comes from a node that is too old for --since.
func lacksSince(text string) bool { return strings.HasPrefix(text, `unknown parameter "since"`) }
