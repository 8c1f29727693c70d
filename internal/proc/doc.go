// Package proc starts and stops a dmonitor process: it reads the environment, sets up the log, opens the bus, runs the
// parts, serves their metrics, and stops everything in order. A main function only names its parts.
//
// Guarantees:
//
//   - Wrong or mistyped DMONITOR_ variables are reported before anything starts, all of them at once.
//   - A part that awaits the log of outages starts when the log can be written, or after LogPatience without it. Then a
//     warning names the nodes that the log waits for. The other parts start at once. The bus continues to prepare the log.
//   - The first part that fails stops the others. On SIGINT or SIGTERM all parts stop, and then the bus. A second signal
//     ends the process at once.
//   - nodes.txt is watched, unless DMONITOR_NODES is set. The running bus accepts a changed list of several nodes. When one
//     node becomes several, or several become one, parts and bus stop and start again inside the same process, with their
//     stored data. An invalid list changes nothing.
//   - The cluster key (DMONITOR_KEY_FILE) is watched too. A changed file applies to new connections, and connections made
//     with a removed key are closed. An invalid or missing file changes nothing. The first key makes parts and bus start
//     again, inside the same process.
//   - A member that is alone and finds no key makes its own, unless DMONITOR_INSECURE is set. It never joins others with that key. When a
//     cluster key appears, the own key stays accepted as an old one. No fault of the own key's file stops a start.
//   - Every process serves /metrics, /healthz, /servingz and /readyz on DMONITOR_HTTP_LISTEN. If that address is in use, the process
//     logs it and works without: monitoring must go on.
//   - With DMONITOR_HEARTBEAT_URL or Process.ClusterHeartbeat the process requests that address each minute while it is ready, and not otherwise. The
//     secret part of the address is never logged. While any process knows of an outage that has reached nobody, the requests stop, too.
//   - Serve counts the improper ends of a member. After three within ten minutes it has an urgent problem, and sends no heartbeat, until it
//     has run for five minutes. It stays ready. An end after SIGINT or SIGTERM, or with ErrUsage, is proper.
//   - Exit codes: 0 OK, 1 failed, 2 wrong usage or settings, 3 can't reach the bus.
package proc
