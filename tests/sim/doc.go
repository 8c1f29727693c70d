// Package sim runs dmonitor's real decisions on a simulated bus, with simulated clocks, hosts and mail servers. A seed decides at random what
// happens. The same seed always has the same story, to the byte, so that a bug can be examined: "make sim SEED=7" prints one.
//
// Each node runs the mailer's state machine (services/mailer/outbox), and the simulator carries out its effects (effects.go). In every
// tenth story the real schedulers and arbiters write the log of outages (arbiter.go). In the others a cheap script does (script.go).
//
// What goes wrong:
//
//   - Nodes crash, stop, freeze and are cut off, also between any two effects. Disks fail, plugins hang, and clocks differ (fault.go).
//   - Each stream has its own leader and elections. Outcomes are unknown, ids are forgotten at a restart, copies lag, tasks are handed out
//     again, and plain messages are lost (bus.go). TestContract compares the stores with those of a real bus.
//   - Mail servers and services are away or slow, refuse messages, and lose their replies (server.go).
//   - Hosts fail, alone and behind parents, and flap (host.go). People silence, acknowledge and edit the configuration (people.go, team.go).
//
// These rules are checked all the time:
//
//   - No outage is opened unless Agree sites really saw the host down at that moment. Each of its votes is a run that took place
//     and failed, and the runs are no further apart than a round and the delays of messages allow.
//   - Opened and closed alternate for each check. After the faults, each check that is down has an open outage, and no other has one.
//   - A stored round leads to the same decision in a replay.
//   - Each message that is written is valid.
//   - If nobody is notified of an outage in time, a node reports a problem.
//
// At the end a judge checks the ten promises of package outbox, with one function for each (promises.go, doubles.go). It reads the inboxes,
// and knows the logs, the configuration and which faults happened when. It never looks at a mailer's state. "make sim-faults" puts
// old faults back into the mailer, to see that the stories still find them.
//
// It knows these limits, which the promises don't name:
//
//   - If the server of a turn doesn't reply for 15 s, a mailer that gets the same notice from the queue sends it too. A turn that gets no
//     answer from the leaders may send what is under way from the queue or has waited there for a minute, or an end to somebody who got
//     the beginning of another outage.
//   - A mailer that thaws completes its write of a record. Another one may be sending that notice by then.
//   - No correction follows if a frozen mailer sends a warning after its end, or if nobody but a sender that has ended knew of a message.
//     Nor does one follow a turn if all disks fail, and all nodes die before one works again.
//   - A message whose reply was lost is sent again, also after a later one.
//   - A mailer that has missed the first failed attempt counts an escalation from when the notice was queued.
//   - A node that has missed the removal of a silence goes by that silence until it has caught up.
//   - Escalations about one host may have a message each if their outages began over a second apart, or calls are slow. So may reminders
//     if clocks differ.
package sim
