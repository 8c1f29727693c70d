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
//   - From seed 40,000,001 on, a mailer goes by the configuration that it knows if the leader is silent (mailer.go). For every four other
//     stories, one of these is played, too.
//   - From seed 50,000,001 on, the rota has people with their own steps, who swap turns and are away (crew.go, crew_judge.go). For every four
//     other stories, one of these is played, too.
//   - From seed 60,000,001 on, these people miss their calls, so that fallbacks go through the rota and begin again (sleepers.go,
//     sleepers_judge.go). For every six other stories, one of these is played, too.
//   - From seed 70,000,001 on, wall clocks are seconds, hours or years ahead or behind, or in 1970, and are then set right, while the
//     monotonic clocks go on (clocks.go, clocks_judge.go). For every four other stories, one of these is played, too.
//   - From seed 80,000,001 on, two dozen more hosts fail within seconds or minutes, so that messages have pauses (storm.go). For every ten
//     other stories, one of these is played, too.
//   - From seed 90,000,001 on, such a storm loses its majority for minutes while notices wait in a pause. For every twenty other stories,
//     one of these is played, too.
//   - From seed 100,000,001 on, checks have `for` (waits.go, waits_judge.go). For every four other stories, one of these is played, too.
//     Some have a parent that blips, edits of `for`, or a majority that is lost after a hand-over (waits_plots.go, waits_plots_judge.go).
//   - From seed 110,000,001 on, the mailers take such a storm for a backlog, and every third one loses its majority. For every twenty other
//     stories, one of these is played, too.
//   - From seed 120,000,001 on, only one site reaches a private host, or a check's remote prober stops voting (votes.go). For every twenty
//     other stories, one of these is played, too.
//   - From seed 130,000,001 on, a server with five sites dies. Two have it as their parent, and a customer gets only their outages
//     (customer.go). For every ten other stories, one of these is played, too.
//
// Stories of another kind have long outages, and teams with gaps (hearing.go). Their judge wants every outage to reach somebody, wait on
// purpose, or be UNHEARD (hearing_judge.go).
//
// These rules are checked all the time:
//
//   - No outage is opened unless Agree sites really saw the host down at that moment. Each of its votes is a run that took place
//     and failed, and the runs are no further apart than a round and the delays of messages allow.
//   - Sites that have never reached a private host open no outage without the one that has. A node decides without its prober only when
//     that one's vote is a minute overdue.
//   - Opened and closed alternate for each check. After the faults, each check that is down has an open outage, and no other has one.
//   - A stored round leads to the same decision in a replay.
//   - Each message that is written is valid.
//   - If nobody is notified of an outage in time, a node reports a problem.
//
// At the end a judge checks the promises of package outbox, with one function for each (promises.go, doubles.go). It reads the inboxes,
// and knows the logs, the configuration and which faults happened when. It never looks at a mailer's state. "make sim-faults" puts
// old faults back into the mailer, to see that the stories still find them.
//
// The judge accepts the limits that the comment of package outbox names, and counts each (limits.go). The stories of the gate must not
// need any of them more often than its ceiling says. Other stories only print their counts.
package sim
