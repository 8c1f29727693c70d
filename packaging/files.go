// Package packaging has the files that "dmonitor setup" installs beside its own program.
package packaging

import "embed"

// Files are the units, and what belongs to them.
//
//go:embed systemd default runner.conf hosts.conf separate-plugins
var Files embed.FS
