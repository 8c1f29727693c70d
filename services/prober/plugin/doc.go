// Package plugin defines how dmonitor runs the executables that check hosts: where it finds a plugin, how it calls it, how
// much output it reads, when it kills the plugin, and what the result means.
//
// Guarantees:
//
//   - Runner.Run returns. A plugin has until its timeout. Then its whole process group is killed, and Run does not wait for
//     a process that even SIGKILL can't end. Run takes at most the timeout plus three seconds (child.KillTimeout and outputGrace).
//   - Nothing of a run outlives it: when the plugin has ended, every process that it started is killed. On Linux that
//     includes those in a session of their own (see strayKiller); elsewhere it is the plugin's process group.
//   - Whatever a plugin writes, the Answer keeps the limits of package events: valid UTF-8, no control characters except
//     newline and tab, at most events.MaxOutput bytes read. Excess output never blocks the plugin.
//   - A plugin gets PATH, LANG and four DMONITOR_ variables, an empty standard input and the root folder, and nothing else
//     of the prober's environment. Only dmonitor's own programs get frames.EvidenceVariable, and only their evidence is read.
//   - Judge is a pure function: the same end and the same output always give the same status. A plugin that is missing, has
//     crashed or writes nonsense is unknown, never fail.
//   - If memory runs out, Linux kills the plugins that have run for firstLook, then the worker, and only then this process.
//
// What the caller must accept: the process becomes a subreaper (prctl(2)) and must start no other processes than plugins. A
// plugin that is stuck in the kernel (because of a dead network file system) survives. It is counted, and with more than
// MaxStuck of them no more plugins are started. When SIGKILL ends the prober itself, Linux kills the plugins too, except
// their children and those that are setuid; elsewhere they run to their own end.
//
// # The word FAIL
//
// Only visible text counts, also in UTF-16 with a byte order mark. Empty lines, colours and punctuation may come first, so "[FAIL] no route" is a fail. FAILED,
// FAIL-SAFE and the count FAIL:0 are not.
//
// # Self-tests
//
// A ping needs a right that a node may lack. If all nodes lacked it, they would agree that everything is down. So each node tries
// check_ping, check_icmp and check_fping on 127.0.0.1: at its start, once an hour, and every 30 s while the plugin fails this test. A
// plugin of such a name in the configuration's own folder isn't tried, because it may be anything.
//
// A plugin fails the test if it lacks the right, or if its setuid bit or file capabilities have no effect. A ping plugin other than the
// included one also fails by reporting FAIL, unless net.ipv4.icmp_echo_ignore_all is set.
package plugin
