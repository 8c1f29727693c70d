// Package report computes how available the checks were in a month, from what the logs say, and writes that as text, HTML or CSV.
//
// A Ledger collects the log's messages about one month (ledger.go, outages.go, shares.go, groups.go). It makes the totals that are stored for years, and the
// Report that people read. Months are those in UTC, because the daily summaries are.
//
// What counts as what:
//
//   - Available is the time up, as a part of the time up and down. Nothing else counts.
//   - Down is the time in which an outage was open. During a maintenance window, or a silence that was made before the outage began,
//     that is silenced time instead.
//   - Blind is the time in which too few nodes could run the check, whatever its state.
//   - All other time is unmonitored, from the first result of the check on, and until it was removed.
//
// # Accuracy
//
// Response times count only while the check was up. Their median and 95th percentile are accurate to 3 % or half a millisecond.
//
// The length of an outage comes from the summaries' downtimes, so it may differ from its events by about a second. A check has at most 64
// downtimes in a month, and beyond that neighbours are joined. The lengths are then estimates, as on days that were stored without
// downtimes.
//
// If a host joins or leaves a group, its downtimes are cut at that moment. Of that one day, the time up is an estimate: see summary.Within.
package report
