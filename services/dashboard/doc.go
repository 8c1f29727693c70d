// Package dashboard serves the page: what is DOWN, who reports it, since when, who was notified and why; and what is wrong with dmonitor
// itself. Much of it also comes as JSON below /api. All addresses are in routes.go.
//
// Guarantees:
//
//   - The page shows only data from the bus, and changes something only on an operator's order, with bus.Do. It decides nothing.
//   - An open page shows an important change within a second: it receives an event and fetches itself again. If the connection is
//     lost, the page says that it isn't live, and catches up when it is back.
//   - Without scripts only that is missing; the page then reloads itself now and then.
//   - No input from outside (plugins, notes, requests) can become markup or script, and the policy in each response lets the browser
//     load only the page's own files.
//   - With a key, only those who have logged in see more than /status, on loopback too. A customer sees only her status pages.
//   - Only operators can give orders, and only about their hosts; package access says who they are. Others can only acknowledge
//     an outage of which they were notified, through the address in the notification.
//   - It works below any path, if a web server in front removes that path.
//   - A wrong setting disables a part of the page, and is reported. It never prevents the process from starting.
//   - The board behind it (package board) exists only while somebody uses the page, and for idleAfter after that.
//
// A board takes messages in any order and any number of times. So the service subscribes first and then reads the logs, and misses nothing in
// between (read.go). Some answers need a whole log. Those are read in the background, and a page waits half a second for them at most
// (slow.go).
//
// The event that an open page receives has almost no content (live.go). The page fetches itself again, so there is one way to draw it, with or
// without a script.
//
// What the caller must accept:
//
//   - Without a key nobody can log in. Then everybody who reaches the page by its address can read it, unless Names or LocalOnly are set.
//   - The first request after a while waits until the logs are read: 0.5 s, in which the nodes can report their problems, and 4 s at
//     worst.
//
// # Links that acknowledge
//
// A notification about several outages has one link for exactly those outages. If the nodes can't store that list within 2 s, each of the
// first ten new outages gets its own link.
//
// # Certificate files
//
// The node itself can still use plain HTTP, so health checks and tunnels keep working. Other machines are redirected to HTTPS, except for
// beats. If new files are no pair or have expired, the previous certificate stays, and the node reports the problem.
package dashboard
