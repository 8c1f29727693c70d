//go:build !linux

package proc

import "context"

// reapOrphans does nothing: only Linux has containers in which dmonitor is the first process.
func reapOrphans(context.Context) {}
