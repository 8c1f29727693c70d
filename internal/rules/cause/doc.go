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
// Lost pings count only if several runs lose some, on each failing node that pings. Answers and losses count for ten minutes. Routers limit
// how often they answer, so no sentence blames a router that a trace has passed in that time.
//
// What was always so is no evidence: addresses that rotate, and pings that are limited (usual.go).
//
// When many hosts fail, the nodes trace only some of them. So a router may have more failed hosts behind it than a sentence says. Proxies,
// targets of redirects and loopback addresses are never traced.
//
// An outage stays open while its check is blind, or the nodes have no majority. If too few nodes report DOWN then, people read that the
// cause was seen earlier, but isn't confirmed now.
package cause
