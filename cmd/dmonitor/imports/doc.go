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
//   - Every key of a converted check or recipient is used, or known to mean nothing, or named in Result.Look (unused.go).
//   - An included plugin only takes the place of another one if all options of the command are known to mean the same.
//   - The files are valid together. A check that dmonitor would refuse is in Result.Todo (valid.go).
//   - Input beyond the limits of its parser is an error.
//   - No note contains a password. A file that does has the mode 0640.
//
// # How single settings are converted
//
//   - Gatus: `[BODY].count == 5` becomes `$.count in [5, "5"]`, because Gatus compares texts.
//   - Gatus: `[BODY].order == [CONTEXT].id` becomes `$[?$.order == {{id}}] exists`, which holds for `41` and for `"41"`.
//   - Gatus: `[BODY].queue < 5` becomes `number $.queue < 5`, which also reads a number in a text.
//   - Gatus: `[CONNECTED] == false` of a TCP port becomes `check_tcp --closed`.
//   - Gatus: `[DOMAIN_EXPIRATION] > 720h` becomes a separate check `domain`.
//   - Gatus: a suite becomes one web check with steps, which notifies the recipients of all steps. A stored value is escaped for its place,
//     unless a URL begins with it. The check fails if the value is empty, null, a list or an object.
//   - Gatus: `client.oauth2` becomes a first step that gets the token.
//   - Nagios' `check_ping` counts a loss that reaches a limit, and dmonitor's a loss above the limit. So `20%` may become `19%`.
//   - Nagios: `check_http -C` only asks for the certificate, so it becomes `check_cert`.
//   - Nagios: Recipients are the addresses that a contact's commands mail. What is left of `first_notification_delay` after the retries
//     becomes their `after`.
//   - Requests keep Kuma's header `Accept`, which asks for HTML first.
//   - Kuma searches JSON without its blanks and escapes. So a keyword such as `{"healthy":true}` becomes a pattern that also finds indented
//     JSON. The notes list the monitors whose keyword may still give another result.
//   - Kuma: A JSON query that retries only after a wrong status gets no `for`.
//   - A certificate or a domain that expires soon is a warning as early as in Kuma.
//   - blackbox_exporter: A module that prefers IPv4 gets `-4`, since the exporter reports a failure of IPv4 even if IPv6 works.
//   - blackbox_exporter: A dialogue that starts TLS becomes `check_cert --starttls`.
//   - blackbox_exporter: Expressions in CEL are converted if they compare fields with values.
//   - A parent waits no longer than the quickest check behind it, because it would suppress nothing otherwise. A note names each `for` that
//     was shortened.
//   - Identical checks of a host become one check, with all their recipients, the shortest interval and the shortest `for`.
//   - Upptime: a site with a URL becomes a check with Upptime's defaults: three redirects, the statuses 2xx and 3xx, and 60 s.
//   - Upptime: `check: tcp-ping`, `check: ws` becomes `check_tcp`, `check_websocket`.
//   - Upptime: `check: ssl` becomes `check_cert --insecure`, which fails seven days before the certificate expires.
//   - Upptime: degraded: `maxResponseTime`, `__dangerous__body_degraded` and the like becomes a warning. A site that is also down is DOWN,
//     where Upptime may say degraded.
//   - Upptime: `workflowSchedule.uptime` becomes `interval`; by default 5m.
//   - For `dmonitor compare`, reports up to 15 minutes apart are the same outage, because other tools repeat a check before they notify
//     anybody.
package imports
