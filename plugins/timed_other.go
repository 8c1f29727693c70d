//go:build !linux

package plugins

import (
	"net"
	"time"
)

func roundTrip(net.Conn) (time.Duration, bool) { return 0, false }

func unread(net.Conn) time.Duration { return 0 }

func trafficOf(net.Conn) traffic { return traffic{} }
