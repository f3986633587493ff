# Conditions that .ci/e2e/alerts cannot cause cheaply, and those that must not fire an alert: promtool test rules alerts-test.yml
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  - name: no alert while at least one server has a leader
    interval: 15s
    input_series:
      - {series: 'balsa_raft_has_leader{job="a", instance="n1"}', values: "1x40"}
      - {series: 'balsa_raft_has_leader{job="a", instance="n2"}', values: "0x40"}
      - {series: 'balsa_raft_has_leader{job="a", instance="n3"}', values: "1x4 _x36"}
    alert_rule_test:
      - {eval_time: 5m, alertname: BalsaNoLeader}
  - name: an unreachable cluster fires the alert even if another cluster has a leader
    interval: 15s
    input_series:
      - {series: 'balsa_raft_has_leader{job="a", instance="n1"}', values: "1x4 stale"}
      - {series: 'balsa_raft_has_leader{job="b", instance="n1"}', values: "1x40"}
    alert_rule_test:
      - eval_time: 5m
        alertname: BalsaNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, job: a}
            exp_annotations: {summary: "a: no server reports a leader; the cluster is unavailable or cannot be scraped"}
  - name: a state that approaches its quota
    interval: 15s
    input_series:
      - {series: 'balsa_store_quota_bytes{job="a", instance="n1"}', values: "1000x40"}
      - {series: 'balsa_store_quota_used_bytes{job="a", instance="n1"}', values: "790x20 850x20"}
    alert_rule_test:
      - {eval_time: 4m, alertname: BalsaQuotaNearlyFull}
      - eval_time: 8m
        alertname: BalsaQuotaNearlyFull
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1}
            exp_annotations: {summary: "n1: stored data uses 85% of the storage quota"}
  - name: a server that approaches its connection limit, after a short peak that fires no alert
    interval: 15s
    input_series:
      - {series: 'balsa_http_connections_limit{job="a", instance="n1"}', values: "1000x40"}
      - {series: 'balsa_http_connections{job="a", instance="n1"}', values: "990x4 790x15 800x20"}
    alert_rule_test:
      - {eval_time: 1m, alertname: BalsaManyConnections}
      - {eval_time: 4m, alertname: BalsaManyConnections}
      - eval_time: 8m
        alertname: BalsaManyConnections
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1}
            exp_annotations: {summary: "n1: 80% of the client connections are in use; raise --max-connections"}
  - name: states that differ, a disk that fills up, an open port
    interval: 15s
    input_series:
      - {series: 'balsa_divergence_mismatches_total{job="a", instance="n1"}', values: "0x20 1x20"}
      - {series: 'balsa_store_room_bytes{job="a", instance="n1"}', values: "2147483648x20 536870912x20"}
      - {series: 'balsa_open_ports{job="a", instance="n1"}', values: "0x4 2x36"}
    alert_rule_test:
      - {eval_time: 1m, alertname: BalsaStatesDiffer}
      - {eval_time: 1m, alertname: BalsaLittleRoom}
      - {eval_time: 1m, alertname: BalsaOpenPorts}
      - eval_time: 8m
        alertname: BalsaStatesDiffer
        exp_alerts:
          - exp_labels: {severity: critical, job: a}
            exp_annotations: {summary: "a: a server's data has diverged from the other replicas"}
      - eval_time: 8m
        alertname: BalsaLittleRoom
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1}
            exp_annotations: {summary: "n1: only 512MiB of disk space is available"}
      - eval_time: 8m
        alertname: BalsaOpenPorts
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1}
            exp_annotations: {summary: "n1: a port accepts unauthenticated connections from other machines"}
  - name: a stuck server and a partitioned one get different alerts
    interval: 15s
    input_series:
      - {series: 'balsa_raft_is_leader{job="a", instance="n1"}', values: "1x40"}
      - {series: 'balsa_raft_has_leader{job="a", instance="n2"}', values: "0x40"}
      - {series: 'balsa_raft_has_leader{job="a", instance="n3"}', values: "0x40"}
      - {series: 'balsa_raft_stalled_seconds{job="a", instance="n2"}', values: "2+15x40"}
      - {series: 'balsa_raft_stalled_seconds{job="a", instance="n3"}', values: "0x40"}
    alert_rule_test:
      - eval_time: 8m
        alertname: BalsaServerStuck
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n2}
            exp_annotations: {summary: "n2: the server is running but stuck, probably on its disk"}
      - eval_time: 8m
        alertname: BalsaServerCutOff
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n3}
            exp_annotations: {summary: "n3: the server is running, but has no contact with the leader"}
  - name: a moderately slow server is reported only if another one is clearly faster
    interval: 15s
    input_series:
      - {series: 'balsa_raft_sustained_delay_seconds{job="a", instance="n1", cause="disk"}', values: "0.05x40"}
      - {series: 'balsa_raft_sustained_delay_seconds{job="a", instance="n2", cause="disk"}', values: "0.002x40"}
      - {series: 'balsa_raft_sustained_delay_seconds{job="b", instance="n1", cause="disk"}', values: "0.05x40"}
      - {series: 'balsa_raft_sustained_delay_seconds{job="b", instance="n1", cause="cpu"}', values: "0x40"}
      - {series: 'balsa_raft_sustained_delay_seconds{job="b", instance="n2", cause="disk"}', values: "0.04x40"}
      - {series: 'balsa_proposals_commit_seconds_sum{job="a", instance="n1"}', values: "0+5x40"}
      - {series: 'balsa_proposals_commit_seconds_count{job="a", instance="n1"}', values: "0+10x40"}
    alert_rule_test:
      - eval_time: 8m
        alertname: BalsaServerSlow
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1, cause: disk}
            exp_annotations: {summary: "n1: slow disk delays its work by 50ms"}
      - eval_time: 8m
        alertname: BalsaSlowWrites
        exp_alerts:
          - exp_labels: {severity: warning, job: a}
            exp_annotations: {summary: "a: a write takes 500ms on average"}
  - name: a healthy cluster with the same job name hides no outage
    interval: 15s
    input_series:
      - {series: 'balsa_raft_has_leader{job="a", namespace="staging"}', values: "1x40"}
      - {series: 'balsa_raft_is_leader{job="a", namespace="staging"}', values: "1x40"}
      - {series: 'balsa_raft_has_leader{job="a", namespace="leaderless"}', values: "0x40"}
      - {series: 'balsa_raft_has_leader{job="a", namespace="down"}', values: "1x4 stale"}
      - {series: 'balsa_raft_has_leader{job="a", namespace="staging", cluster="west"}', values: "0x40"}
    promql_expr_test:
      - eval_time: 5m
        expr: group by (alertname, cluster, namespace) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="BalsaNoLeader", namespace="leaderless"}', value: 1}
          - {labels: '{alertname="BalsaNoLeader", namespace="down"}', value: 1}
          - {labels: '{alertname="BalsaNoLeader", namespace="staging", cluster="west"}', value: 1}
  - name: scrapes that never succeeded alert only for Balsa's targets
    interval: 15s
    input_series:
      - {series: 'up{job="balsa"}', values: "0x40"}
      - {series: 'up{job="labeled", balsa="server"}', values: "0x40"}
      - {series: 'up{job="unrelated"}', values: "0x40"}
      - {series: 'up{job="partly", instance="n1"}', values: "0x40"}
      - {series: 'balsa_raft_has_leader{job="partly", instance="n2"}', values: "1x40"}
    promql_expr_test:
      - eval_time: 8m
        expr: group by (alertname, job) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="BalsaNoLeader", job="balsa"}', value: 1}
          - {labels: '{alertname="BalsaNoLeader", job="labeled"}', value: 1}
          - {labels: '{alertname="BalsaScrapeFailing", job="balsa"}', value: 1}
          - {labels: '{alertname="BalsaScrapeFailing", job="labeled"}', value: 1}
          - {labels: '{alertname="BalsaScrapeFailing", job="partly"}', value: 1}
  - name: a failed or expired lock holder alerts once for each cluster
    interval: 15s
    input_series:
      - {series: 'balsa_locks_failed_total{job="failed", instance="n1", cause="check_failed"}', values: "0x4 1x40"}
      - {series: 'balsa_locks_failed_total{job="failed", instance="n2", cause="check_failed"}', values: "0x4 1x40"}
      - {series: 'balsa_locks_expired_total{job="expired"}', values: "0x4 1x40"}
      - {series: 'balsa_locks_expired_total{job="restarted"}', values: "3x4 0x40"}
    promql_expr_test:
      - eval_time: 5m
        expr: count by (job) (ALERTS{alertname="BalsaLockHolderFailed"})
        exp_samples:
          - {labels: '{job="failed"}', value: 1}
          - {labels: '{job="expired"}', value: 1}
  - name: only a node with several voters, without which there is no majority
    interval: 15s
    input_series:
      - {series: 'balsa_voter_location{job="together", instance="n1", node_name="x"}', values: "1x40"}
      - {series: 'balsa_voter_location{job="together", instance="n2", node_name="x"}', values: "1x40"}
      - {series: 'balsa_voter_location{job="together", instance="n3", node_name="y"}', values: "1x40"}
      - {series: 'balsa_raft_voters{job="together", instance="n1"}', values: "3x40"}
      - {series: 'balsa_voter_location{job="five", instance="n1", node_name="x"}', values: "1x40"}
      - {series: 'balsa_voter_location{job="five", instance="n2", node_name="x"}', values: "1x40"}
      - {series: 'balsa_raft_voters{job="five", instance="n1"}', values: "5x40"}
      - {series: 'balsa_voter_location{job="single", instance="n1", node_name="x"}', values: "1x40"}
      - {series: 'balsa_raft_voters{job="single", instance="n1"}', values: "1x40"}
      - {series: 'balsa_voter_location{job="undeclared", instance="n1", node_name=""}', values: "1x40"}
      - {series: 'balsa_voter_location{job="undeclared", instance="n2", node_name=""}', values: "1x40"}
      - {series: 'balsa_raft_voters{job="undeclared", instance="n1"}', values: "3x40"}
      - {series: 'balsa_voter_location{job="learner", instance="n1", node_name="x"}', values: "1x40"}
      - {series: 'balsa_voter_location{job="learner", instance="n2", node_name="x"}', values: "0x40"}
      - {series: 'balsa_raft_voters{job="learner", instance="n1"}', values: "3x40"}
    alert_rule_test:
      - {eval_time: 4m, alertname: BalsaSharedNode}
      - eval_time: 6m
        alertname: BalsaSharedNode
        exp_alerts:
          - exp_labels: {severity: warning, job: together, node_name: x}
            exp_annotations: {summary: "together: the loss of node x would stop the cluster; run each server on a separate node"}
