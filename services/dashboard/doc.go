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
//   - Everybody who can reach the page can read it. With Names for a proxy in front, people must log in first, except for /status.
//   - The first request after a while waits until the logs are read: 0.5 s, in which the nodes can report their problems, and 4 s at
//     worst.
//
// # Links that acknowledge, and lists
//
//   - For an alert, the link's page also has a button that closes it. If the link is for several alerts, you can close one or all.
//   - In ntfy the link is a button that acknowledges at once. In Telegram the button opens the page.
//   - A notification about several outages has one link for exactly the outages that it names or counts. If the nodes can't store that list
//     within 2 s, as without a majority, each of the first ten new outages has its own link.
//   - The link in the first notification about a host is for one outage. A notification whose outages have ended or are acknowledged has no
//     link.
//   - Above 500 checks, a group lists only the checks that aren't OK, until you open the group.
//   - A node without a majority answers 503, never an empty calendar.
//
// # With certificate files or a proxy
//
//   - On the node itself, health checks, Prometheus and tunnels work as without a certificate, also without TLS: `http://localhost:8443`.
//     Other machines are sent from `http://` to `https://`, except for beats. They need a token for `/metrics`, and `/readyz` gives them no
//     reasons. `DMONITOR_INSECURE=true` lets everybody read everything without a login.
//   - If new certificate files are no pair or have expired, the previous certificate stays, and `dmonitor status` reports the problem.
//     `status` also warns two weeks before a certificate expires.
//   - `/readyz` gives no reasons with `DMONITOR_HTTP_NAMES`, or to a forwarded request.
package dashboard
