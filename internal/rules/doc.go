// Package rules has no code. The packages below it decide, and touch nothing: they use no clock, file, network, log or randomness.
// Each one's comment has its guarantees. A test in tests/arch keeps this list complete.
//
// # Checks and their results
//
//	setting                  the table of a check's settings
//	sitelist                 finds the websites in a pasted text
//	beat                     whether the job of a heartbeat check has reported in time
//	pingsecret               what needs secrets.d/ping, and when a command may create it
//	standing                 a check's state, which sites can judge it, and why the others can't
//	outlier                  finds a node that fails most checks while the others pass them
//	cause                    where a check breaks: at the name, the path, the host, the port, TLS or the application
//	paths                    lays out the network traces of several nodes side by side
//
// # Alerts from other tools
//
//	inbound                  reads what another tool sends
//	alert                    what the reports about one alert mean together
//
// # Outages that wait, or belong together
//
//	cover                    parents, `for`, and when a job that doesn't report is excused
//	series                   adds up the outages of a crash loop
//	server                   which checks connect to one address, and so share their notifications
//	fold                     turns many open outages into a few rows
//	remarkcode               the stored codes of remarks about an outage
//
// # Who is notified, and how
//
//	destination              reads where somebody wants to be notified: a mail address, a URL or a channel
//	oncall                   whom to notify of an outage, and when: hours, delays, rotas and fallbacks
//	oncall/trait             the table of what the channels are like, such as which of them ring
//	oncall/delivery          reads from a delivery what has really reached somebody
//	oncall/mention           whom a chat mentions
//	oncall/phone             when a phone rings, what the voice says, and what a key acknowledges
//	oncall/phone/twiliotest  a mock of Twilio on loopback, only for tests
//	oncall/drill             drills, which try a person's steps
//
// # Rotas
//
//	oncall/roster            swaps and absences
//	oncall/effects           who gains or loses time on call by an edit, a swap or an absence
//	oncall/edits             who is notified when an edit changes who is on call
//	oncall/turns             when one person is on call, as a list and as a calendar
//	oncall/shifts            who was on call in a month, and which outages reached her
//
// # The history and reports
//
//	history/summary          adds up a check's statistics for an hour and a day
//	history/past             pairs the events of outages, and adds up availability
//	history/membership       which hosts were in which groups, and when
//	history/report           the availability of the checks in a month, as text, HTML or CSV
//	history/timeline         several outages as one list of what happened
//	uptime                   which checks count for the availability of a host or a group
//	retention                which entries of the logs are removed, and when
//
// # Status pages
//
//	customer                 what a status page says: its components, incidents and maintenance
//	words                    the texts that customers read, in English and German
//	subscriber               who is on a page's list, and who gets which mail next
//	subscriber/listfile      reads and writes files of subscribers
//
// # Changes, and who may make them
//
//	change                   what differs between two configurations
//	guard                    whether a change of the configuration needs --yes
//	history/backtest         what a change of the configuration would have done in the last weeks
//	rights                   which changes a role and a list of hosts allow
//	refusal                  the error that says why a request wasn't carried out
//
// # Problems of dmonitor itself
//
//	problem                  the table of the problems that a process reports about itself
//	problem/problemtest      collects such problems, only for tests
//	troublecode              the stored codes of troubles
//	alike                    groups the problems that have one cause
//	expiry                   warns before a token, a credentials file or the room for records runs out; not about checked certificates
package rules
