// Package imports converts the configuration of other monitoring tools into files for a configuration folder.
//
// Each tool has a function that takes the text of its file and returns a Result. These functions read no clock and no network, and no file
// but those that they are given. They fill in a draft: hosts, checks and recipients as the tool has them. What happens next is the same for
// all tools: names become valid (names.go), commands become plugins with arguments (program.go, included.go), requests become check_http or
// web checks (web.go), recipients get their patterns (recipients.go), and everything becomes files (folder.go).
//
// Every input is read into a tree that remembers which keys an importer has read (tree.go). To ignore a key, an importer has to name it.
//
// Guarantees:
//
//   - Every check of the input is converted, or it is in Result.Todo or Result.Off with the reason. Everything else of the input is counted
//     in Result.Rest.
//   - A check that has lost a condition, or whose condition means something else, is in Result.Todo, and its file has off: true (verdict.go).
//   - Every key of a converted check or recipient is used, or known to mean nothing, or named in Result.Look (unused.go).
//   - Where the other tool waited or stayed quiet, the files say the same, or a note names the remedy (retries.go, louder.go).
//   - An included plugin only takes the place of another one if all options of the command are known to mean the same.
//   - The files are valid together. A check that dmonitor would refuse is in Result.Todo (valid.go).
//   - Input beyond the limits of its parser is an error.
//   - No note contains a password. A file that does has the mode 0640.
//
// # Conversions that aren't obvious
//
// Identical checks of a host become one check, with all their recipients, the shortest interval and the shortest `for`. A parent waits no
// longer than the quickest check behind it, because it would suppress nothing otherwise. If no recipient at all is converted, no check gets
// `recipients: none`. An unknown header counts as a secret, unless its value is a plain word.
//
// A check's `for` is the time from the tool's first failure to its notification. Nagios and Icinga: retry_interval × (max_check_attempts −
// 1). Gatus: interval × (failure-threshold − 1) of the earliest alert, and the recipients of later alerts get `after`. Kuma: the retry
// interval × the retries. Prometheus: the `for` of the earliest rule. Upptime: the pauses between up to three attempts. UptimeRobot: 30 s.
//
// Nagios' check_ping counts a loss that reaches a limit, and ours a loss above it. So 20% may become 19%. What is left of
// first_notification_delay after the retries becomes the recipients' `after`. An escalation counts by its own notification_interval, and the
// shortest interval becomes `remind`. Hours become `when` only if they are weekly, and the same for all checks of the recipient. Whoever
// heard of UNKNOWN for all hosts becomes an operator. Of Icinga's functions, those in the commands http, ssl, snmp, swap and by_ssh are known.
//
// Gatus compares texts, so a condition on 5 also accepts "5". `[CONNECTED] == false` becomes check_tcp --closed. A suite becomes one web
// check, which notifies the recipients of all its requests. It fails if a stored value is empty, null, a list or an object.
//
// Kuma searches JSON without its blanks and escapes. So a keyword such as {"healthy":true} becomes a pattern that also finds indented JSON.
// A monitor also notifies the recipients of its groups. An upside-down port becomes check_tcp --closed.
//
// A module of blackbox_exporter that prefers IPv4 gets -4, because the exporter reports a failure of IPv4 even if IPv6 works. CEL is converted
// if it compares fields with values.
//
// A site of Upptime keeps Upptime's defaults. If it is both degraded and down, it is DOWN here, although Upptime may say degraded.
// It gets three redirects, the usual statuses of 2xx and 3xx, 60 s, and the interval of workflowSchedule.uptime. A site of the type
// globalping is run by our nodes. `check: ssl` fails seven days before the certificate expires.
//
// Of gRPC, only the standard health check is converted. Of a WebSocket check: headers, one subprotocol, one text to send and one to expect;
// any other condition switches the check off. Of MQTT: the topic and the expected text. TLS, logins and files with certificates are
// converted for all three, but OAuth is not.
//
// # Limits
//
// Any format may have 64 levels, and 5,000 keys in one place. YAML: 8 MB, and about 150,000 settings. JSON: 64 MB, and CSV: 32 MB, both
// with 2 million values. Nagios: 12 million lines, and Icinga: 36 million, both with 1 GB.
package imports
