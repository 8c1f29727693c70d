// Package bus connects dmonitor's services. It opens the bus, either as a member that embeds a NATS server or as a client of one.
// It keeps the streams, and sends, stores and reads the messages of pkg/events.
//
// # What is durable
//
// Propose, PutNotice, PutDelivery, PutContribution and leases write to replicated logs. When they return nil, a majority of the
// replicas has the message, and each of those has synced it to disk. So nothing is lost if a process is killed, if a minority
// loses power, or if a member loses its disk. There are as many replicas as the number of nodes allows: 1 of 1, 2 of 2, 3 of 3 or
// 4, 5 of 5 and more. Two replicas survive the loss of a disk, but nothing can be written while one of the two is down.
//
// Publish is not durable: a message reaches only the processes that are connected at that moment. While this process is
// disconnected, Publish fails, and nothing is sent later. Results are also stored in memory for a day, up to a number of bytes.
// Some may be missing there, and all are lost if most members restart at the same time. A member that starts far away leaves only
// the newest (results_trim.go).
//
// # What is ordered
//
// The events of one check have one order for everybody, that of Committed.Seq: Propose is a compare-and-swap on it. A
// subscription delivers one message at a time, in the order in which each publisher sent them. ConsumeOutages is in order, too,
// but if an event couldn't be handled, it comes again after later ones.
//
// # Which copy is read
//
// A process reads the copy of its own member, if that follows a leader and has each write that the member has heard of. Otherwise the
// nearest such copy answers (copy_own.go). So while a log has a leader, a read has all that was stored through the same member. Another
// member's write may be missing for as long as a message needs from there, and so may a deletion.
//
// # What may come twice, or be missed
//
//   - SubscribeOutages misses what happens while this process is disconnected: read Outages or LastOutages at the start and
//     after OnReconnect.
//   - ConsumeOutages and ConsumeNotices deliver at least once. A message comes again if its process dies, or is frozen or
//     disconnected for more than 20 s (ackWait) before it has acknowledged it.
//   - The queue accepts a notice's id once in 24 h, as long as the notice is in the queue. After that, only the memory of each
//     member has the id. If a member restarts and then leads the queue, the queue accepts the same id again. So call
//     FindNotice before you send a notice that may have been sent earlier.
//   - A lease has one holder at a time, provided that lead returns when its context ends. The fencing number protects against
//     what a late holder still writes. The scheduler's lease may have two holders for a few seconds (lease_quiet.go).
//   - After any error but ErrConflict and ErrNotFound, the operation may still have succeeded.
//
// # From one member to many, and back
//
// NATS can't turn a standalone store into a cluster. So snapshots carry the data from one folder to another, as they do for a backup.
//
// When a cluster forms for the first time, it takes over what a member stored while it was alone: events, queued notices,
// deliveries, configuration, and the positions of the consumers. Sequences and times stay the same, and nothing is republished.
// If several members have a history, the cluster takes the one with the newest event. The others stay in their folders, and their
// members log that. A cluster that has already formed takes over nothing. A member that is alone again continues with its own
// copies. Both procedures survive a kill at any moment, because they start again.
//
// SetNodes changes the list of members while the bus runs. Streams get as many copies as the new number allows. A member that was
// removed from the list counts in the majority until the lists of all members agree and all of them answer. So nothing breaks
// while people edit the list on one host after the other.
//
// # When it doesn't work for a moment
//
// If the member that leads a log dies, nothing can be written to that log until the others have elected a new leader: 5 s median,
// 4 to 9 s measured. Close hands over within 0.1 s. When a member is connected again, there may be another election. Meanwhile
// calls fail, or time out after 5 s; callers try again. LastOutage, LastOutages, OpenOutages, Outages, Deliveries and
// Contributions work even without a majority. Then the longest copy within reach answers, which may lack the last writes.
//
// Without a majority of members nothing can be written. Majority reports that, and names the members that are down. Publish and
// Subscribe continue among the members that reach each other. A member that starts then can't read the logs either, but it has a
// copy of the last configuration in its data folder (FollowCatalog).
//
// A lease's time to live runs on the clock of the log's leader. If clocks disagree, a lease may be free for longer, but never has
// two holders. Nothing else here depends on clocks that agree.
//
// # What it costs
//
// Every stored message costs each member a sync, so an idle cluster stores almost nothing. While all members are connected, the scheduler
// renews its lease with plain messages (lease_quiet.go). Raft stores each pull, so nobody pulls from an empty queue (rest.go). What remains is
// the test of the disk (disk.go), and the arbiter's file "alive".
//
// Some readers come again and again, to a log that has a year of messages. Such a reader has a Bookmark, and fetches only what follows it. A
// reader that begins at a time looks back from where the server's search has ended, because a clock that was behind misleads that search
// (look_back.go).
//
// # Decisions
//
//   - Results are stored in memory, 6 MiB at most. SyncAlways applies to the whole server, so a file would cost one disk flush per result.
//   - Members don't gossip addresses. Gossip would spread them as other members see them, and clients would move to other members.
//   - One member leads the log of outages, the queue and its consumer (lead.go). A mail needs all three, so with different leaders the
//     death of most members would delay it by an election. They hand over only while the queue is empty.
//   - The server remembers a store's first write error, and then answers no publisher. So each member watches its data folder (disk.go),
//     and reopens the stores inside the running server when it can write again.
//   - Raft assumes that no member forgets, but one that is set back to a disk snapshot does. So members compare the positions of their
//     copies (diverged.go), and their clocks (clocks.go). Both rules use only evidence that delays can't produce.
//   - A configuration above 4 MiB is cut into at most 16,384 pieces by a hash of the host's name, so one host's checks may have 4 MiB. An
//     edit writes each changed piece under a new key, and then the root with the checksums (config_put.go): half an edit is never in force.
//     Readers decode only what is newer.
//   - A backup is the server's snapshot of each stream on disk, so a new stream needs no code there. A restore makes it the store of a node
//     that ran alone. Each notification that was owed gets a delivery, or mailers would send it again (restore_owed.go).
//   - Streams and consumers exist even if nothing uses them, although each is a Raft group. The last release waits for them, or creates them again.
//   - New kinds of records get a subject in RECORDS, because members of the last release reset the settings of the streams that they know.
//   - TLS between members costs 1.2 times the processor time per message, and 5 % more round-trip time (BenchmarkRoutes).
//
// # Wrong clocks
//
// A node compares its clock with those of the others, and with the time at which it last ran. If it starts before its last run, or far
// ahead of the others, it reports CLOCK and dates outages by the others. A single node that is behind counts on from its last run. After an
// hour or another restart, it believes any date from 2020 on.
//
// A node that starts alone can't tell a fast clock from a long pause, so it dates outages by its clock. Statistics and monthly reports then
// wait up to an hour for NTP. If two nodes differ by over an hour and no third one decides, statistics and reports wait for 12 hours, and
// the node with the earlier clock stores them.
package bus
