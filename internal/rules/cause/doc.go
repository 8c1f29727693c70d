// Package cause says where a check breaks: at the name, an address, the path, the host, the port, TLS or the application. It says nothing
// rather than guess. The rules are the table in rules.go.
//
// A sentence states what the nodes saw, and names no culprit. It must be true for every cause that gives the same evidence: a balancer may
// answer in place of the server, a router may answer the pings, and a tunnel may swallow the answer.
//
// Results of different moments prove little. An OK from before the failure says nothing about now, and an OK after the last failure may be
// the recovery. So something that works counts only if the check failed both before and after it. And it shows that the host is up
// only while it is recent, and nothing else has fallen silent since.
//
// When a check begins to fail in another way, the earlier evidence is about another fault. So only what was seen since then counts
// (Evidence.Since).
//
// Many routers and hosts never answer a ping or a trace. So silence counts only from what used to answer: a router on the usual path, a ping,
// or another check.
//
// Any arbiter may store a Diagnosis, and one may know less than another. So a Diagnosis has the symptom that it explains. While that stays the
// same, its conclusion gives way only to a better one, or to evidence against it (diagnosis.go). The stages of a recovery
// replace it, too, so the end of the outage brings it back (ending.go).
//
// # What people read
//
//   - After a new address, a further sentence says what the nodes see there. If the check has lately worked with changing addresses, as
//     with a CDN, and gets a wrong answer, that answer comes first.
//   - If the name has several addresses, a further sentence names the one that fails, with its status or its TLS fault. If the check only
//     reads, the nodes then try the others in the background, every eight minutes. The sentence then says "192.0.2.8 answered when it was
//     last tried". Try that address yourself before you rely on it.
//   - If hosts with one address or behind one router fail together: "14 hosts failed in the same minute. All are behind 198.51.100.1." When
//     many hosts fail, the nodes trace only some of them, so there may be more.
//   - Lost pings count if several runs lose some, and each failing node that pings does. Answers and losses count for ten minutes.
//   - An outage stays open while its check is blind, or the nodes have no majority. If too few nodes report DOWN then, `why`, `outages` and
//     the page begin the sentence with "Seen earlier, but not confirmed now".
//   - A node runs four traces at once, starts about one a second, and drops traces that have waited for 30 s. Routers limit how often they
//     answer, so dmonitor doesn't blame a router that a trace passed in the last ten minutes. Proxies, targets of redirects and loopback
//     addresses are never traced.
package cause
