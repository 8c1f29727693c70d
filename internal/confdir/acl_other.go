//go:build !linux

package confdir

// hasACL reports false: on this system access control lists aren't read.
func hasACL(string) bool { return false }
