# Rules that take days to fire, evaluated at a long interval: promtool test rules alerts-daily-test.yml
rule_files: [alerts.yml]
evaluation_interval: 20m
tests:
  - name: a backup that never worked, or has stopped working
    interval: 20m
    input_series:
      - {series: 'up{job="balsa", namespace="never"}', values: "1x120"}
      - {series: 'up{job="balsa", namespace="works"}', values: "1x120"}
      - {series: 'balsa_backup_last_timestamp_seconds{job="balsa", namespace="works"}', values: "_x72 86400x48"}
      - {series: 'up{job="balsa", namespace="stopped"}', values: "1x120"}
      - {series: 'balsa_backup_last_timestamp_seconds{job="balsa", namespace="stopped"}', values: "0x120"}
      - {series: 'up{job="balsa", namespace="unwanted", backups="none"}', values: "1x120"}
      - {series: 'up{job="unrelated"}', values: "1x120"}
    alert_rule_test:
      - {eval_time: 35h, alertname: BalsaBackupMissing}
      - eval_time: 37h
        alertname: BalsaBackupMissing
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, namespace: never}
            exp_annotations: {summary: "balsa: no server reports a backup"}
      - eval_time: 37h
        alertname: BalsaBackupTooOld
        exp_alerts:
          - exp_labels: {severity: warning, job: balsa, namespace: stopped}
            exp_annotations: {summary: "balsa: the last backup is 1d 13h 0m 0s old"}
  - name: an outage alerts until the cluster recovers or its targets are deleted
    interval: 20m
    input_series:
      - {series: 'up{job="down"}', values: "1 0x150"}
      - {series: 'balsa_raft_has_leader{job="down"}', values: "1 _x148 1 1"}
      - {series: 'up{job="deleted"}', values: "1 0x10"}
      - {series: 'balsa_raft_has_leader{job="deleted"}', values: "1"}
    alert_rule_test:
      - eval_time: 49h
        alertname: BalsaNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, job: down}
            exp_annotations: {summary: "down: no server reports a leader; the cluster is unavailable or cannot be scraped"}
      - {eval_time: 50h, alertname: BalsaNoLeader}
