package events

import "time"

// Defaults for a check whose file doesn't set the value.
const (
	DefaultInterval = time.Minute
	DefaultTimeout  = 10 * time.Second
	DefaultAgree    = 2
	DefaultRemind   = 4 * time.Hour
)
