// Package plugins contains the plugins that dmonitor ships; list names them all. One binary contains them, and each is called like
// any plugin: with arguments and a small environment; it prints one line on standard output and returns an exit code.
//
// Guarantees:
//
//   - The first line is never exactly "OK", and starts with the word FAIL only if the run failed. So exit code and line
//     always agree.
//   - FAIL means that the host is at fault. If something prevents this node from checking (a resolver that doesn't answer, no route, no
//     permission, no CA certificates, wrong options), the result is unknown, so that the node abstains.
//   - Every run ends by itself a little before DMONITOR_TIMEOUT, and reports what it was waiting for.
//   - A server's data is read up to a limit, and printed only as a short, escaped part of one line.
//
// A run records its course: the time of each phase, and where it broke (course.go). Faults come from typed errors (fault.go). A wrong phase
// is worse than none, so a run that fails only by a limit in its options has none. Nor have check_domain, check_tcp --closed and a script
// around an included plugin. A prober asks for that evidence: see package frames. It also says whether a retry is harmless (advice.go).
//
// # Whose fault
//
// All nodes run the same plugins. If a plugin lacks a feature, it fails on every node, the nodes agree, and people are woken for
// nothing. So the rule is: if a current browser, curl or OpenSSL can use the server, it is not down. A server that is really
// broken is a FAIL, and a WARNING, which counts as up, must not hide that: a plugin tests instead of guessing, and goes on as
// far as it can. These are the errors that the libraries return, and what a plugin makes of each:
//
//	error                                             at fault       verdict
//
//	names and connections (all plugins; search.go, dial.go)
//	NXDOMAIN, or no address in either family          host           FAIL
//	that in all search domains, SERVFAIL without one  host           FAIL
//	the first resolver is silent, and another works   nobody         its address counts (search_failover.go)
//	no answer for one family, addresses in the other  nobody         the addresses decide
//	no answer or SERVFAIL, while the resolver works   host           FAIL (inquiry.go)
//	the same without that proof, or REFUSED           not known      UNKNOWN
//	no route, not permitted, no ports left            node           UNKNOWN, unless another address says more
//	too many open files, anywhere in the run          node           UNKNOWN instead of FAIL (shortage.go)
//	refused, reset, unreachable by a router, silence  host           FAIL
//	the plugin panics                                 plugin         UNKNOWN
//
//	TLS (https, STARTTLS, databases, directories; tlspeer.go)
//	no TLS, silence, no shared cipher suite at all    host           FAIL
//	a suite, a signature or a key that Go refuses     library        asked again by oldtls: WARNING, and what follows counts
//	a suite that oldtls doesn't speak either          library        WARNING with its name; the certificate counts
//	TLS 1.0, TLS 1.1                                  host           WARNING, unless --ssl wants a newer one
//	it wants a certificate, and there is none         host           FAIL, as for everybody without one
//	its alert refuses this node's certificate         node           UNKNOWN (clientcert.go)
//	it asks for ours, which isn't valid, and refuses  node           UNKNOWN; FAIL for silence, 5xx, or "not serving"
//	ours isn't valid or ends soon, and all works      node           WARNING
//	it shows no certificate (anonymous suites)        host           FAIL; WARNING after STARTTLS that nobody asked for
//
//	certificates (verify.go, certchain.go)
//	expired, for another name, not trusted            host           FAIL; WARNING after STARTTLS that nobody asked for
//	about to expire, if it is verified                host           WARNING, unless the check has its own rule (httpexpiry.go)
//	an incomplete chain, SHA-1 signatures             host           FAIL: curl refuses them, too
//	not valid yet, by a clock that isn't synchronised node           UNKNOWN
//	no authorities installed, --ca-file unreadable    node           UNKNOWN
//	a part that crypto/x509 can't parse               library        WARNING; days, names and signatures count
//	a negative serial number                          library        OK
//	the name as common name only                      host           WARNING: OpenSSL and curl accept it, browsers don't
//	critical extensions that only OpenSSL knows       library        WARNING
//
//	HTTP (httpwire.go, httppage.go, httptext.go; internal/web/head.go, internal/web/decode.go)
//	no status line, a zero byte                       host           FAIL
//	the connection ends among the headers             host           WARNING: curl accepts it; FAIL if a page is wanted
//	header lines that break the rules                 library        ignored, as by curl and browsers
//	lengths that contradict each other or are none    library        the page ends with the connection
//	HTTP_1_1_REQUIRED                                 nobody         asked again without HTTP/2
//	more than 256 KiB of headers                      host           FAIL: browsers refuse them, too
//	a page that can't be unpacked                     host           FAIL if something in it is wanted
//	it breaks off, or hangs short of its length       host           FAIL within 64 KiB (httparrival.go), or if the rest is wanted
//	HTML without a length hangs                       host           likewise
//	another page without a length stays open          nobody         OK, unless its end is wanted: it may be a stream
//	it arrives, but stalled pages took its memory     node           asked again if harmless, else UNKNOWN (httpmemory.go)
//	a bot challenge                                   not known      UNKNOWN
//	401 or 403 for a login or a secret                node           UNKNOWN instead of FAIL
//	a text may lie beyond the first MiB               node           UNKNOWN
//	a redirect that isn't followed                    nobody         its target isn't checked
//
//	mail, FTP, SSH, rsync
//	another protocol, a refusal, an answer cut short  host           FAIL
//	a limit or a ban that names this node's address   node           UNKNOWN (greeting_blame.go); FAIL for a 5xx to --rcpt
//	it refuses the name in HELO                       node           UNKNOWN
//	SSH: "Not allowed at this time"                   not known      FAIL: a full server says the same as one that bans
//	421 to any command, 4xx to FTP's NOOP             host           FAIL
//	POP3 refuses CAPA                                 nobody         OK if it accepts QUIT; FAIL with [SYS/…]
//	STARTTLS is offered and then refused              host           WARNING; FAIL with --starttls
//
//	databases and directories
//	starting, full, shutting down, out of memory      host           FAIL
//	it wants a login, and there is none               nobody         OK
//	it wants a kind of login that the driver lacks    library        OK without a login, else UNKNOWN
//	it refuses this node's login, or the query        node           UNKNOWN
//	this node's user is locked, or at its limit       node           UNKNOWN
//	a missing table, column or --database             host           FAIL: it may be lost
//	PostgreSQL lacks the default database             node           OK without a login, else UNKNOWN
//	a proxy that reports a dead backend               host           FAIL
//	a directory without a root entry                  host           WARNING
//	a proxy that doesn't know the question            nobody         OK, or UNKNOWN if the answer is needed
//
//	gRPC, WebSocket, MQTT (endpoint.go)
//	not serving, unavailable, another HTTP status     host           FAIL
//	the awaited message doesn't come                  host           FAIL; UNKNOWN after 1 MiB of other messages
//	it refuses this node, its login or its rate       node           UNKNOWN; OK if a broker only wants a login, and there is none
//	a WebSocket opens, and shows no sign of life      host           FAIL (websocket_life.go)
//	it refuses a subscription, or hangs up at it      node           UNKNOWN
//	gRPC without the health service                   not known      UNKNOWN
//	a broker without MQTT 3.1.1                       library        OK, or UNKNOWN if more is asked
//
//	DNS and time
//	SERVFAIL, REFUSED for a name, a broken message    host           FAIL
//	a record that dnsmessage can't parse              library        OK, or UNKNOWN if its value is expected
//	no time, a time that it doesn't know itself       host           FAIL
//	it is asked too often, or refuses this node       node           UNKNOWN
//	a future signature, by an unsynchronised clock    node           UNKNOWN
//
//	domains (domain.go, rdap.go)
//	expired, on hold, not registered                  host           FAIL
//	any fault of the registry, a rate limit, no date  registry       UNKNOWN
//	a 404 that isn't RDAP, as from a gateway          registry       UNKNOWN
//
// # Start-up
//
// A prober runs the plugins in a worker: a process of the same binary that runs thousands of checks (Serve). But the binary also
// starts for a single check: by hand, and while no worker is ready. So the package level only declares: no regexp.MustCompile, no
// map or table that is filled, no certificate pool, no template in a variable. The function in list creates what it needs, after
// its options are parsed.
// The same applies to libraries: if their init takes more than a few microseconds (GODEBUG=inittrace=1 shows it), they are not for
// this package, unless nothing smaller exists, as for character sets.
//
// Each run must find what a new process would find. So nothing about a host may be remembered: no connection, no TLS session, no
// answer of a name server. Data from this machine's files may be remembered until they change (cachedFiles). A plugin reads
// its environment through its call, and never changes the process: its folder, its environment or its umask.
// Runs share only questions for random names: those that none of them has sent yet (inquiry_share.go), and those that show a domain
// (inquiry_zone.go) or a resolver (inquiry_canary.go) to be silent.
//
// # Decisions
//
//   - The second TLS client runs only after crypto/tls has failed, and never sends a password.
//   - PostgreSQL's messages come from pgproto3 and the password proof from lib/pq's scram. pgconn would add 0.15 ms to each start and 2.3
//     MB to the binary. Redis replies have a parser of ours, because the clients allocate whatever length a server announces.
//     So have MQTT packets and WebSocket frames, which are searched as they arrive.
//   - gRPC is one request by the HTTP/2 of net/http, and two messages with one field each. The gRPC library is only in the tests.
//
// # Several addresses
//
// A name may have several addresses, of both families. A plugin begins with the first that it learns, and tries another every quarter of a
// second, up to maxAddrs. So a name server that ignores queries for IPv6 delays nothing. One address that answers is enough, and the line
// "address: …" in the details says which. With --each-address a plugin runs once for each address (each.go), and the performance data are
// those of the worst address, or else of the slowest.
//
// If a check fails at one address, the node repeats it with --each-address every eight minutes, to learn whether the others work. That run
// has no result. It must be harmless, so the node never repeats a check that logs in, uses a proxy, or sends a secret, a body or an unusual
// header or method. The lists are in repeatable.go.
//
// # A broken domain or a broken resolver
//
// A node with a dead resolver gets the same replies as for a broken domain, and must abstain. So if a lookup fails or is slow, the plugin
// asks each resolver again. Before and after that, it asks for random names that no cache can have, under the host's top-level domain and
// under .com. The check fails if one resolver answers those, and none knows an address for the host. Runs share the random names, so with
// the default timeout a resolver gets at most about four a second for each top-level domain.
//
// A resolver that doesn't reply for .com gets four such queries a second from all runs together, and about five from each lookup. That holds
// also in a network without the Internet, so there a lookup that loses five packets in a row may abstain.
//
// A lookup with a timeout below 2 s may be too short for that proof. If a resolver caches a SERVFAIL for longer than about 10 s, a check
// can fail until that entry expires. A resolver that rejects a single word, such as the name of a stopped container, and works for other
// names, is a FAIL. Resolvers are asked in their order, even with "options rotate".
//
// # Codes that mean "refused"
//
// These are UNKNOWN: the statuses 495 and 496 for a client certificate; for a WebSocket, the statuses 401, 403 and 429, and the close codes
// 1008, 3000, 3003, 4401, 4403 and 4429; for gRPC, UNAUTHENTICATED, PERMISSION_DENIED, RESOURCE_EXHAUSTED, and NOT_FOUND without --service.
// So is a registry that sends more than 1 MiB or 5 redirects.
package plugins
