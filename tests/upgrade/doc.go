// Package upgrade runs today's dmonitor together with the released ones, and with a newer one: the same tree with a small patch, which
// writes fields, events and versions that today's does not know. It uses real processes on loopback, a real host and a real mail server.
// It needs git and the repository's history.
//
// A released program is built once, and stays in .cache/releases. Two tests only build, and start no node. Run one of them first, so that
// no compiler runs beside the nodes:
//
//	make test-upgrade TESTFLAGS='-run ^TestBuildFormats$$'  # all that TestStoredDataOpens and TestUpgradeOneNodeAtATime need
//	make test-upgrade TESTFLAGS='-run ^TestBuild'           # all that any test needs
//
// TestInterfacesInSource and TestInterfacesOnTheCommandLine start no node either, and take seconds.
package upgrade
