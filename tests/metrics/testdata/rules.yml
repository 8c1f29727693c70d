# What Prometheus says of dmonitor in each of these stories: "promtool test rules". Each story is a cluster of three nodes
# (a, b, c), in which one thing is wrong. ALERTS is what fires; so the words of the rules needn't stand here again.
rule_files: [../../../packaging/prometheus/dmonitor.rules.yml]
evaluation_interval: 1m

tests:
  - name: all is well, and an election takes some seconds
    interval: 1m
    input_series:
      - {series: 'up{job="dmonitor", instance="a"}', values: '1x90'}
      - {series: 'up{job="dmonitor", instance="b"}', values: '1x90'}
      - {series: 'dmonitor_majority{job="dmonitor", instance="a"}', values: '1x30 0 1x60'}
      - {series: 'dmonitor_majority{job="dmonitor", instance="b"}', values: '1x90'}
      - {series: 'dmonitor_scheduler_leader{job="dmonitor", instance="a"}', values: '1x40 0x50'}
      - {series: 'dmonitor_scheduler_leader{job="dmonitor", instance="b"}', values: '0x41 1x49'}
      - {series: 'dmonitor_troubles_open{job="dmonitor", instance="a", kind="node"}', values: '0x90'}
      - {series: 'dmonitor_checks_blind{job="dmonitor", instance="a"}', values: '0x90'}
      - {series: 'dmonitor_decisions_uncommitted{job="dmonitor", instance="a"}', values: '0x30 2 0x60'}
      - {series: 'dmonitor_notices_failed_total{job="dmonitor", instance="a"}', values: '3x90'}
      - {series: 'dmonitor_notices_pending{job="dmonitor", instance="a"}', values: '0x30 7x5 0x60'}
      - {series: 'dmonitor_jobs_late_total{job="dmonitor", instance="a"}', values: '5x90'}
      - {series: 'dmonitor_build_info{job="dmonitor", instance="a", version="v1"}', values: '1x90'}
      - {series: 'dmonitor_build_info{job="dmonitor", instance="b", version="v1"}', values: '1x90'}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[90m])', eval_time: 90m, exp_samples: []}

  - name: one node is dead
    interval: 1m
    input_series:
      - {series: 'up{job="dmonitor", instance="a"}', values: '1x60'}
      - {series: 'up{job="dmonitor", instance="b"}', values: '1x10 0x50'}
      - {series: 'dmonitor_troubles_open{job="dmonitor", instance="a", kind="node"}', values: '0x11 1x49'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="DmonitorNodeAway"}', value: 1}
          - {labels: '{alertname="DmonitorNotAnswering"}', value: 1}

  - name: all nodes are dead
    interval: 1m
    input_series:
      - {series: 'up{job="dmonitor", instance="a"}', values: '1x10 0x50'}
      - {series: 'up{job="dmonitor", instance="b"}', values: '1x10 0x50'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="DmonitorAllAway"}', value: 1}
          - {labels: '{alertname="DmonitorNotAnswering"}', value: 2}

  - name: Prometheus knows no node
    interval: 1m
    input_series: []
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="DmonitorAllAway"}', value: 1}

  - name: one node is cut off, and what it decides can be put on record nowhere
    interval: 1m
    input_series:
      - {series: 'up{job="dmonitor", instance="a"}', values: '1x60'}
      - {series: 'up{job="dmonitor", instance="b"}', values: '1x60'}
      - {series: 'dmonitor_majority{job="dmonitor", instance="a"}', values: '1x10 0x50'}
      - {series: 'dmonitor_majority{job="dmonitor", instance="b"}', values: '1x60'}
      - {series: 'dmonitor_decisions_uncommitted{job="dmonitor", instance="a"}', values: '0x10 3x50'}
      - {series: 'dmonitor_decisions_uncommitted{job="dmonitor", instance="b"}', values: '0x60'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="DmonitorNoMajority"}', value: 1}
          - {labels: '{alertname="DmonitorUncommitted"}', value: 1}

  - name: checks are blind, which all nodes say
    interval: 1m
    input_series:
      - {series: 'up{job="dmonitor", instance="a"}', values: '1x60'}
      - {series: 'up{job="dmonitor", instance="b"}', values: '1x60'}
      - {series: 'dmonitor_checks_blind{job="dmonitor", instance="a"}', values: '0x10 4x50'}
      - {series: 'dmonitor_checks_blind{job="dmonitor", instance="b"}', values: '0x10 4x50'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="DmonitorBlind"}', value: 1}

  - name: the mail server refuses the login, and a note can wait
    interval: 1m
    input_series:
      - {series: 'up{job="dmonitor", instance="a"}', values: '1x60'}
      - {series: 'up{job="dmonitor", instance="b"}', values: '1x60'}
      - {series: 'dmonitor_problems{job="dmonitor", instance="a", kind="mail", urgent="true"}', values: '0x10 1x50'}
      - {series: 'dmonitor_problems{job="dmonitor", instance="b", kind="config", urgent="false"}', values: '1x60'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="DmonitorProblem"}', value: 1}

  - name: an outage has reached nobody, which one node has found so far
    interval: 1m
    input_series:
      - {series: 'up{job="dmonitor", instance="a"}', values: '1x60'}
      - {series: 'up{job="dmonitor", instance="b"}', values: '1x60'}
      - {series: 'dmonitor_outages_unheard{job="dmonitor", instance="a"}', values: '0x10 1x50'}
      - {series: 'dmonitor_outages_unheard{job="dmonitor", instance="b"}', values: '0x60'}
      - {series: 'dmonitor_problems{job="dmonitor", instance="a", kind="unheard", urgent="true"}', values: '0x10 1x50'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="DmonitorUnheard"}', value: 1}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="DmonitorUnheard"}', value: 1}

  - name: nobody holds the lease
    interval: 1m
    input_series:
      - {series: 'up{job="dmonitor", instance="a"}', values: '1x60'}
      - {series: 'up{job="dmonitor", instance="b"}', values: '1x60'}
      - {series: 'dmonitor_scheduler_leader{job="dmonitor", instance="a"}', values: '1x10 0x50'}
      - {series: 'dmonitor_scheduler_leader{job="dmonitor", instance="b"}', values: '0x60'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="DmonitorNobodySchedules"}', value: 1}

  - name: the mail server has refused a notice, and lets others wait
    interval: 1m
    input_series:
      - {series: 'up{job="dmonitor", instance="a"}', values: '1x60'}
      - {series: 'up{job="dmonitor", instance="b"}', values: '1x60'}
      - {series: 'dmonitor_notices_failed_total{job="dmonitor", instance="a"}', values: '0x10 1x50'}
      - {series: 'dmonitor_notices_pending{job="dmonitor", instance="a"}', values: '0x10 2x50'}
      - {series: 'dmonitor_notices_pending{job="dmonitor", instance="b"}', values: '0x10 2x50'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="DmonitorNoticesFailed"}', value: 1}
          - {labels: '{alertname="DmonitorNoticesWaiting"}', value: 1}

  - name: one node has too much to do
    interval: 1m
    input_series:
      - {series: 'up{job="dmonitor", instance="a"}', values: '1x60'}
      - {series: 'up{job="dmonitor", instance="b"}', values: '1x60'}
      - {series: 'dmonitor_jobs_late_total{job="dmonitor", instance="a"}', values: '0+5x60'}
      - {series: 'dmonitor_jobs_late_total{job="dmonitor", instance="b"}', values: '7x60'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="DmonitorJobsLate"}', value: 1}

  - name: an upgrade was forgotten
    interval: 1m
    input_series:
      - {series: 'up{job="dmonitor", instance="a"}', values: '1x1600'}
      - {series: 'up{job="dmonitor", instance="b"}', values: '1x1600'}
      - {series: 'dmonitor_build_info{job="dmonitor", instance="a", version="v1"}', values: '1x1600'}
      - {series: 'dmonitor_build_info{job="dmonitor", instance="b", version="v1"}', values: '1x10'}
      - {series: 'dmonitor_build_info{job="dmonitor", instance="b", version="v2"}', values: '_x10 1x1590'}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 26h
        exp_samples:
          - {labels: '{alertname="DmonitorVersionsDiffer"}', value: 1}
