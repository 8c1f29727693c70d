// Package report computes how available the checks were in a month, from what the logs say, and writes that as text, HTML or CSV.
//
// A Ledger collects the log's messages about one month (ledger.go, outages.go, shares.go). It makes the totals that are stored for years, and the
// Report that people read. Months are those in UTC, because the daily summaries are.
//
// What counts as what:
//
//   - Available is the time up, as a part of the time up and down. Nothing else counts.
//   - Down is the time in which an outage was open. During a silence or a maintenance window that is silenced time instead.
//   - Blind is the time in which too few nodes could run the check, whatever its state.
//   - All other time is unmonitored, from the first result of the check on, and until it was removed.
package report
