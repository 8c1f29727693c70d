// Package shifts says who was on call in a month, and which outages reached her. It is pure.
//
// People are paid by these figures, so no edit changes the past. Each rota has a Record with the shifts that are over, and the rota that is
// in force since. It changes only when the rota does. A Tally adds up the records and the logs to a Report.
//
// The figures are stored for good a day after the month, so later acknowledgements don't count. Alerts that were removed from the history
// still count. If a flood exceeds the 16 MiB that are kept for them, the report says that it is incomplete.
//
// # Short outages
//
// An outage is short if it has ended by itself within 10 minutes. An alert that a person has closed, or that was removed from the history,
// is not short. The report tries values of `for` from 30s to 10m on the short outages. Every real outage would wait that long, too. So it
// suggests the shortest value that spares at least three quarters of what the best one does. A heartbeat check gets no advice.
package shifts
