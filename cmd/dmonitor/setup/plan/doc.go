// Package plan decides what "dmonitor setup" does. It is pure: what was seen on the machines and what is wanted go in, steps come out.
//
//   - A step is in the plan only if its result is missing. So a run can be repeated after any step, and a second run has no steps.
//   - A node leaves the list only if Want.Remove names it.
//   - A step that costs a running cluster its majority has a Risk.
//   - It sees the names of keys, but no key, no password and no address of a heartbeat.
//
// # Variables and removals
//
//   - A new node doesn't get the name and the site: `DMONITOR_NODE`, `DMONITOR_SITE`.
//   - A new node doesn't get a machine's own address: `DMONITOR_PUBLIC_LISTEN=10.0.0.5:8081`; but `:8081` and `127.0.0.1:8081` are copied.
//   - A new node doesn't get paths: `DMONITOR_HTTP_CERT`, `SSL_CERT_FILE`.
//   - A new node doesn't get the address of the web page, from only one node: `DMONITOR_HTTP_URL`, `DMONITOR_HTTP_NAMES`.
//   - A new node doesn't get a setting that doesn't work on the new node; the plan says why: `DMONITOR_SMTP_URL` without its
//     `DMONITOR_SMTP_PASSWORD_FILE`; `DMONITOR_HTTP_LISTEN=:8080` without `DMONITOR_HTTP_NAMES`, a certificate or `DMONITOR_INSECURE`.
//   - A new node doesn't get `DMONITOR_AGREE=1`, when you add a second site: one machine grows to three.
//   - If the cluster has one site and `setup`'s line `DMONITOR_AGREE=1`, a replacement gets that site and that line.
//   - `setup` refuses an unknown name, and a machine of another cluster. You can repeat a removal.
package plan
