//go:build !linux

package rig

import (
	"errors"
	"os"
	"syscall"
)

var errNoSpaces = errors.New("only Linux has network namespaces")

func ownNamespaces() *syscall.SysProcAttr { return nil }
func enterNetwork(*os.File) error         { return errNoSpaces }
func openTAP(string) (*os.File, error)    { return nil, errNoSpaces }
