// Package summary adds up the statistics of each check in an hour, and hours to a day. It has no clock and no bus: results, the
// standing of the checks, and the time go in; summaries (events.Summary) come out.
//
// Guarantees:
//
//   - The five times of a check add up to the part of the hour that was seen here. A pause of more than MaxPause between two
//     calls of Pass is not seen: nobody knows what happened in it, least of all that the check was down.
//   - A time counts as one thing only. Blind comes before down: without enough nodes nobody knows whether the check is down.
//   - The downtimes of a check add up to its times down and silenced.
//   - p50 and p95 are response times of nearest rank, read from slots that are 6 % wide. They are off by 3 % at most, or by half a
//     millisecond if that is more. Min and max are exact to the microsecond. In p50 and p95, any response time above 20 min counts
//     as 20 min.
//   - A day is the sum of its hours, each counted once, in any order.
//   - A check has eight values of its performance data at most, and fewer if there are more than 5,000 checks. Each takes 48 bytes.
//
// A check with three nodes takes about 500 bytes (see BenchmarkSize), and a result a tenth of a microsecond. Results of checks
// that aren't configured are ignored, and so are those of more than events.MaxVotes nodes.
//
// A Book is not safe for concurrent use.
package summary
