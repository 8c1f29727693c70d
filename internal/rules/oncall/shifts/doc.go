// Package shifts says who was on call in a month, and which outages reached her. It is pure.
//
// People are paid by these figures, so no edit changes the past. Each rota has a Record with the shifts that are over, and the rota that is
// in force since. It changes only when the rota does. A Tally adds up the records and the logs to a Report.
//
// # The report about a month
//
//   - In a busy month, dmonitor removes old alerts from the history. They still count here. If a flood of alerts exceeds the 16 MiB that
//     dmonitor keeps for this, the report says that its counts are incomplete.
//   - No edit of a rota or a person changes the past. The time before the nodes first saw a rota is "not recorded". A day after a month,
//     its figures are stored for good. Later acknowledgements don't count.
//   - In the list of checks, the column "outages" says how many reached somebody in a rota. An outage that reached three people counts
//     once.
//   - In the list of checks, the column "by night" says how many of them reached somebody in her night.
//   - In the list of checks, the column "short" says how many of them ended by themselves within 10 minutes, acknowledged or not. An alert
//     that somebody closed doesn't count.
//   - In the list of checks, the column "what would help" says the `for` that would have spared people some of the short ones, and its
//     file.
//   - The report tries a `for` of 30s, 1m, 2m, 3m, 5m and 10m. Every real outage waits that long, too, so it names the shortest value that
//     spares at least three quarters of what the best one does. A line in a group's or a sender's file also counts for its other hosts and
//     alerts. The trial with `--since` shows those. For files from git, the report names `apply --dry-run` instead of `validate`.
//   - A heartbeat check gets no advice: give its job more `grace` or `failures`. Alerts that were removed from the history don't count as
//     short. The CSV has only the people.
package shifts
