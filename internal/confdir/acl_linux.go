package confdir

import "syscall"

// hasACL reports whether a file has an access control list, which says more than its mode.
func hasACL(file string) bool {
	n, err := syscall.Getxattr(file, "system.posix_acl_access", nil)
	return err == nil && n > 0
}
