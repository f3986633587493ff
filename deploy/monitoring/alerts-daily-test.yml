# Rules that take days to fire, evaluated at a long interval: promtool test rules alerts-daily-test.yml
rule_files: [alerts.yml]
evaluation_interval: 20m
tests:
  - name: a backup that never worked, where one is expected
    interval: 4m
    input_series:
      - {series: 'up{job="never", backups="expected"}', values: "1x560"}
      - {series: 'up{job="works", backups="expected"}', values: "1x560"}
      - {series: 'balsa_backup_last_timestamp_seconds{job="works"}', values: "_x360 86400x200"}
      - {series: 'up{job="unwanted"}', values: "1x560"}
    alert_rule_test:
      - {eval_time: 35h, alertname: BalsaBackupMissing}
      - eval_time: 37h
        alertname: BalsaBackupMissing
        exp_alerts:
          - exp_labels: {severity: warning, job: never}
            exp_annotations: {summary: "never: no server reports a backup"}
