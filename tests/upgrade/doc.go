// Package upgrade runs today's dmonitor together with the last release, and with a newer one: the same tree with a small patch, which
// writes fields, events and versions that today's does not know. Nodes of earlier releases don't run beside today's, but today's program
// keeps the stored data and the interfaces of every released format. The tests use real processes on loopback, a real host and a real mail
// server. They need git and the repository's history.
//
// A test of old and new nodes together begins with mixed. After a release, add its commit to formats, and make it lastRelease.
// A few tests still put an earlier node beside today's: somebody who skips a release must see the problem, and must lose no data.
//
// A released program is built once, and stays in .cache/releases. Two tests only build, and start no node. Run one of them first, so that
// no compiler runs beside the nodes:
//
//	make test-upgrade TESTFLAGS='-run ^TestBuildFormats$$'  # all that TestStoredDataOpens and TestUpgradeOneNodeAtATime need
//	make test-upgrade TESTFLAGS='-run ^TestBuild'           # all that any test needs
//
// TestInterfacesOnTheCommandLine starts no node either, and takes seconds.
package upgrade
