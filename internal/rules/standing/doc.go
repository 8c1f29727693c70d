// Package standing says what state a check is in, which sites can judge it, and why the other nodes can't. Judge is the only place that
// decides that. The arbiter calls it, and sends its answer to the commands and the API. The web page calls it with the results as they arrive,
// and so do commands if no arbiter answers.
//
// The rules:
//
//   - A node can judge a check if it is up, has the plugin, and its latest result, if it has one, is a vote.
//   - A check is blind while fewer sites can judge it than have to agree. A site that may decide without its remote probers is enough,
//     unless a prober has contradicted it. If only some sites run the check regularly, one of them must be able to.
//   - A rented node hears nothing from 192.168.7.20, whether that host is dead or healthy. So a site that hears nothing from a private address,
//     and has never reached the host, is an outsider. If another site has reached the host, the outsider's DOWN raises no suspicion. It can
//     judge the check only while that insider can.
//   - Results that are stale, or of nodes that are down, don't count. If no node is up, the last known state stands.
//
// A check is blind at once here. The arbiter notifies operators only after two intervals.
package standing
