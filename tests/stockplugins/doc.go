// Package stockplugins runs the plugins of Debian's monitoring-plugins-basic, unchanged, as the prober does: named by
// "plugin:" and "args:" in a check's file, read by package confdir, started by the prober's Runner. dmonitor's included
// plugins must give the same results.
//
// "make test-system" installs that package, and runs the tests.
package stockplugins
