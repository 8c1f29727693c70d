// Package examples runs the programs in docs/guides/subscribe.md against a real bus, and compares the page's code blocks with the
// files. After a change of a file, "go test ./examples -update" in this module writes the blocks anew.
package examples
