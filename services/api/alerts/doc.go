// Package alerts serves the addresses to which other tools send alerts. Package inbound reads the bodies, and an alert.Intake keeps the
// reports.
//
// Guarantees:
//
//   - A request gets 2xx only after the intake has accepted its reports. It is never redirected.
//   - Whatever may work a moment later is answered with 503, because Alertmanager repeats no other refusal.
//   - A request with an unknown key stores nothing. Its body is not read, unless the key stands there.
//   - A sender's former key is refused like an unknown one, and is reported as a problem. A node knows only the keys that it has seen in force.
//   - Each file in inbound.d has its own limits, so a flood takes nothing from other senders, and leaves connections for beats.
package alerts
