// Package child has what it takes to run programs that aren't ours, such as plugins and notification channels: whether a file can
// be run, why it couldn't be started, limits for its resources, what it prints, and the end of all processes that it has left behind.
//
// All programs of a dmonitor process must be started through Start: a process that is started in another way at the same time may
// be killed as a stray of a plugin.
package child
