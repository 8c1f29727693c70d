//go:build !linux

package plugins

import (
	"context"
	"errors"
	"net/netip"
)

func (*walk) run(context.Context, netip.AddrPort) error { return errors.New("traces need Linux") }
