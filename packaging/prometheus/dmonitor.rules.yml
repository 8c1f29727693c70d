# Alerts about dmonitor itself, for Prometheus. They reach people in another way than dmonitor's own mails.
# The hosts that dmonitor checks are not in here: of those, dmonitor notifies people itself.
#
# The rules need the nodes' metrics under the job name "dmonitor":
#
#   scrape_configs:
#     - job_name: dmonitor
#       scheme: https
#       tls_config: {server_name: monitor.example.com}
#       authorization: {credentials_file: /etc/prometheus/dmonitor.token}
#       static_configs: [{targets: [tokyo:443, frankfurt:443]}]
#   rule_files: [dmonitor.rules.yml]
#
# "critical" means that somebody has to get up, "warning" can wait until the morning.
groups:
  - name: dmonitor
    rules:
      - alert: DmonitorAllAway
        expr: sum by (job) (up{job="dmonitor"}) == 0 or absent(up{job="dmonitor"})
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: No node of dmonitor answers Prometheus
          description: Perhaps nothing is being checked. Check whether dmonitor is running (systemctl status dmonitor), and whether Prometheus can reach its metrics (DMONITOR_HTTP_LISTEN).

      - alert: DmonitorNotAnswering
        expr: up{job="dmonitor"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: dmonitor on {{ $labels.instance }} does not answer Prometheus
          description: The other nodes go on. Check whether dmonitor is running there (systemctl status dmonitor).

      - alert: DmonitorNodeAway
        expr: max by (job) (dmonitor_troubles_open{kind="node"}) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} of dmonitor's nodes are gone"
          description: dmonitor status names them. Start them again. If a node is gone for good, remove it from nodes.txt and run dmonitor nodes forget NAME.

      - alert: DmonitorBlind
        expr: max by (job) (dmonitor_checks_blind) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} checks of dmonitor are blind"
          description: Too few nodes can run these checks, so an outage would go unnoticed. dmonitor status says what prevents the other nodes.

      - alert: DmonitorUnheard
        expr: max by (job) (dmonitor_outages_unheard) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} outages that dmonitor has found have reached nobody"
          description: Something is down, and no notification about it has been accepted for five minutes. dmonitor status names the outages and the reason.

      - alert: DmonitorProblem
        expr: max by (job, kind) (dmonitor_problems{urgent="true", kind!="unheard"}) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "dmonitor has an urgent problem: {{ $labels.kind }}"
          description: Notifications may not arrive. dmonitor status says what is wrong and what to do.

      - alert: DmonitorNoMajority
        expr: dmonitor_majority == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: dmonitor on {{ $labels.instance }} has no quorum
          description: This node can commit no outage. dmonitor nodes shows which nodes are away. Start them until more than half of the nodes are up.

      - alert: DmonitorUncommitted
        expr: max by (job) (dmonitor_decisions_uncommitted) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} decisions of dmonitor can't be committed"
          description: People are notified all the same, and the mails say that they were sent without a majority. dmonitor nodes shows which nodes are away.

      - alert: DmonitorNobodySchedules
        expr: sum by (job) (dmonitor_scheduler_leader) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: No node is the scheduler of dmonitor
          description: Each node schedules its own checks meanwhile, so every check still runs. The logs of the nodes say why none can become the scheduler.

      - alert: DmonitorNoticesFailed
        expr: sum by (job) (increase(dmonitor_notices_failed_total[1h])) > 0
        labels: {severity: critical}
        annotations:
          summary: dmonitor could not deliver a notification
          description: dmonitor status lists it as NOT SENT, with the recipient and the reply of the mail server.

      - alert: DmonitorNoticesWaiting
        expr: max by (job) (dmonitor_notices_pending) > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} notifications of dmonitor are queued"
          description: The mail server does not accept them. dmonitor status and the logs of the nodes have its replies. DMONITOR_SMTP_URL names the server.

      - alert: DmonitorJobsLate
        expr: rate(dmonitor_jobs_late_total[10m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: dmonitor on {{ $labels.instance }} has more checks than it can run
          description: The node drops checks that are too late, and abstains from them. dmonitor status names the cause, and what to do.

      - alert: DmonitorVersionsDiffer
        expr: count by (job) (count by (job, version) (dmonitor_build_info{job="dmonitor"})) > 1
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: The nodes of dmonitor have had {{ $value }} different versions for a day
          description: That works, but an upgrade is not finished. dmonitor nodes shows the version of each node.
