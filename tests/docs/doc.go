// Package docs compares docs/reference/configuration.md with the code: the tests parse its examples as dmonitor does, its errors are
// the ones that dmonitor prints, and its tables name every key and variable, with its default. After a change of the errors,
// "go test ./docs -update" in this module writes them anew.
package docs
