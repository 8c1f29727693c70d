# What admins type to find a page or a section, often in the words of other tools. Commas separate the phrases.
# A phrase counts most if the query has all its words, so keep it short. Order, and endings such as -s and -ing, don't matter.
concepts.html: glossary, terminology, architecture, how it works, consensus
getting-started.html: quick start, quickstart, tutorial, first steps
source/CHANGELOG.html: release notes

guides/acknowledge.html: ack, ack alert, acknowledge alert, unacknowledge, stop escalation, claim incident
guides/acknowledge.html#remind-me-in-an-hour: snooze, snooze alert
guides/alerts.html: receive alerts, incoming webhook, inbound webhook, alertmanager receiver, integration key
guides/alerts.html#how-does-a-person-raise-or-close-an-alert: trigger incident, resolve incident, page someone manually
guides/containers.html: monitor docker container, docker healthcheck, unhealthy
guides/cron-jobs.html: heartbeat, push monitor, passive check, dead man's switch, scheduled task, cronjob, freshness, grace period
guides/deploy.html: deployment, mute during deploy, reboot
guides/edit-checks.html: add monitor, edit monitor, pause monitor, delete monitor, pause check, disable check, delete check, remove check
guides/false-alarms.html: retries, retry failed check, false positives, false alarms
guides/files.html: config editor, edit configuration, settings page
guides/git.html: gitops, config as code, version control, CI pipeline, GitHub Actions, GitLab, dry run
guides/graphs.html: charts, latency, perfdata, trends
guides/groups.html: hostgroup, host template, inventory, service discovery, bulk add hosts, many servers
guides/groups.html#can-i-tag-hosts: tags, tag checks, tag monitors, host labels
guides/groups.html#how-do-i-monitor-windows-servers: Windows server, monitor Windows, RDP
guides/https.html#automatic-certificates: letsencrypt, Let's Encrypt, ACME, enable TLS, web UI TLS
guides/https.html#with-a-web-server-in-front: reverse proxy, nginx, Caddy, Apache, Traefik
guides/kubernetes.html: k8s, Helm chart
guides/large-outage.html: alert storm, alert grouping, mass outage, major incident, bulk acknowledge
guides/microsoft-365.html: Office 365, O365, Outlook, Exchange, SMTP OAuth
guides/migrating.html: migration, migrate from Nagios, migrate from Uptime Kuma, migrate from PagerDuty, switch from
guides/oncall.html: on-call schedule, oncall, rotation, shifts, roster, duty, handoff
guides/oncall.html#who-is-notified-if-nobody-reacts: escalation, escalation policy, escalate, secondary, unacknowledged
guides/oncall.html#who-is-notified-only-in-working-hours: business hours, quiet hours, notification period, timeperiod, weekend
guides/one-machine.html: single node, single server, standalone, homelab, docker compose
guides/own-plugins.html: custom check, custom script, custom plugin, shell script, exit codes
guides/page.html: dashboard, web UI, web interface, GUI
guides/page.html#how-do-i-get-my-turns-into-my-calendar: iCal, ICS, on-call calendar
guides/page.html#how-do-i-put-it-on-a-wall: wallboard, kiosk, TV, NOC screen
guides/people.html: add user, create user, invite, user accounts
guides/people.html#i-have-lost-my-login: lost login, forgot password, reset password, admin password, locked out, lost phone
guides/people.html#roles: permissions, RBAC, access control, read-only user
guides/people.html#tokens: API key, create API token
guides/people.html#when-somebody-leaves: remove user, delete user, offboarding, revoke access
guides/people.html#who-changed-what: audit log, audit trail
guides/questions.html#can-i-disable-recovery-notifications: disable recovery notification, recovery mail, resolved notification, send_resolved
guides/questions.html#i-got-no-mail-why: not getting mail, mail not arriving, no notification, missing alert, alert not received
guides/questions.html#something-is-down-what-now: recheck, force check, run check now
guides/questions.html#why-did-i-get-two-mails: duplicate notifications, duplicate alerts, duplicate mails, twice
guides/quiet.html#maintenance: downtime, scheduled downtime, maintenance window, maintenance mode, recurring
guides/quiet.html#parents: dependencies, host dependency, inhibit, inhibition rules, upstream
guides/quiet.html#reminders: repeat interval, notification interval, repeat notification, resend, renotify
guides/quiet.html#short-outages: max_check_attempts, soft state, delay alert, consecutive failures, blips
guides/quiet.html#silences: silence, mute, mute alerts, suppress alerts, disable notifications, pause notifications
guides/quieter.html: too many alerts, too many notifications, too many mails, alert fatigue, reduce noise, noisy
guides/remote.html: agent, satellite, poller, private location, behind firewall
guides/reports.html: SLA, SLO, uptime report, uptime percentage, availability, error budget, MTTR, export CSV
guides/second-site.html#first-hosts-in-a-private-network: private network, internal network, LAN, intranet
guides/secrets.html: store passwords, encrypt passwords, hide passwords, vault
guides/single-sign-on.html: SSO, OIDC, OAuth login, LDAP, SAML, Active Directory, Keycloak, Okta, Google login, 2FA, MFA, two-factor
guides/status-pages.html: public status page, statuspage, badge, RSS feed, custom domain, logo, branding, incident update
guides/subscribe.html: event stream, event handler, open tickets
guides/subscribers.html: status page subscribers, notify customers, mailing list, unsubscribe
guides/swaps.html: override, schedule override, on-call override, swap shift, cover shift, vacation, sick, time off, out of office
guides/team-setup.html: example config, production setup, best practices
guides/teams.html: alert routing, route alerts, route by label, matchers, severity
guides/versions.html: rollback config, revert config, undo change, config history, config diff, recover deleted
guides/wake.html: do not disturb, DND, silent mode, critical alerts, mobile app
guides/warnings.html: low urgency, low priority, warning threshold, daily digest
guides/warnings.html#how-do-i-get-notified-when-a-website-is-slow: site is slow, alert when slow, slow website, slow response, response time threshold
guides/web-checks.html: HTTP monitor, monitor website, URL, keyword, JSON query, status code, response body, headers, basic auth, synthetic, endpoint
guides/where-it-breaks.html: root cause, traceroute, mtr, diagnosis

operations/backup.html: disaster recovery, snapshot
operations/credentials.html#how-do-i-change-the-key: rotate key, rotate cluster key, key rotation, rekey
operations/install.html: installation, download, apt, Ubuntu, RPM, RHEL, docker image
operations/install.html#does-it-run-on-a-raspberry-pi: Raspberry Pi, ARM, arm64
operations/install.html#how-do-i-name-the-mail-server: SMTP settings, SMTP password, SMTP server, mail relay
operations/monitoring-dmonitor.html: self-monitoring, meta monitoring, watchdog, health endpoint, liveness, readiness
operations/monitoring-dmonitor.html#how-do-i-use-prometheus: Prometheus, exporter, scrape metrics, metrics endpoint
operations/nodes.html: join cluster, scale cluster, decommission, dead node, move to new server, change IP address
operations/operating.html: high availability, HA, failover, redundancy, fault tolerance
operations/operating.html#how-long-is-data-kept: data retention, purge history, prune, delete old data
operations/operating.html#mail: backoff, retry notifications, mail server down
operations/operating.html#no-majority: quorum, split brain, network partition
operations/runbook.html: logs, log file, troubleshooting, debug, won't start
operations/runbook.html#a-node-is-out-of-memory: out of memory, OOM, OOMKilled
operations/runbook.html#disk: disk full, no space left
operations/runbook.html#there-is-no-majority: lost quorum
operations/threat-model.html: security, hardening, compromised, leaked
operations/threat-model.html#which-ports-are-open: firewall ports, firewall rules, iptables
operations/upgrading.html: update, new version, rolling update, downgrade, rollback upgrade, breaking changes
operations/verifying.html: checksum, GPG signature, SBOM, license, reproducible build

reference/alerts.html: deduplication, dedup key
reference/api.html: REST API, OpenAPI, Swagger
reference/channels.html: integrations, notification providers, contact points, text message, phone call, voice call, push notification
reference/compared.html: comparison, alternatives, versus, vs
reference/configuration.html: settings, config file, YAML syntax, validate config, reload config
reference/configuration.html#alertd-whom-to-notify: contacts, contact groups
reference/configuration.html#environment-variables: env vars, log level, listen address, change port
reference/configuration.html#hostsd-what-to-check: add host, check interval, check frequency, check timeout
reference/configuration.html#how-do-i-rename-a-host-or-a-check: rename, rename host, rename check, rename monitor
reference/configuration.html#time-zones: timezone, local time, UTC, daylight saving, DST
reference/configuration.html#which-mail-server-is-used: Gmail, Gmail SMTP, STARTTLS
reference/mails.html: mail template, mail format, subject line
reference/mails.html#how-do-i-test-whether-people-can-be-reached: test notification, test alert, test mail
reference/performance.html: system requirements, hardware, sizing, memory usage, CPU usage, RAM, benchmark, how many checks
reference/plugins.html#certificates: TLS certificate expiry
reference/plugins.html#databases-and-directories: Postgres, MySQL, MariaDB, Redis, check LDAP
reference/plugins.html#domains: domain expiry, whois
reference/plugins.html#how-do-i-check-a-host-with-a-self-signed-certificate: self-signed, self-signed certificate, ignore TLS errors, skip verify, custom CA
reference/plugins.html#how-do-i-check-a-servers-disk-space-cpu-or-memory: NRPE, SNMP, disk space, disk usage, CPU load
reference/plugins.html#ping-ssh-and-tcp: ICMP, packet loss, TCP port
reference/rotas.html: follow the sun, schedule layers
reference/status-words.html: translate status page, translation, language, localization, i18n
