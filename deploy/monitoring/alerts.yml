# Alert rules for Prometheus. Scrape each cluster as a job of its own: `job` is how the rules tell clusters apart.
# docs/OPERATING.md says what to do about each.
groups:
  - name: balsa
    rules:
      - alert: BalsaNoLeader
        # A cluster whose servers are all down has no series; one that was never there has none either.
        expr: >-
          max by (job) (balsa_raft_has_leader) == 0
          or group by (job) (last_over_time(balsa_raft_has_leader[1h])) unless group by (job) (balsa_raft_has_leader)
        for: 15s
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.job }}: no leader, so no writes"}
      - alert: BalsaOutOfRoom
        expr: max by (job) (balsa_store_short) == 1
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.job }}: writes that add data are refused"}
      - alert: BalsaStatesDiffer
        expr: max by (job) (increase(balsa_divergence_mismatches_total[15m])) > 0
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.job }}: a server's state differs from the others'"}
      - alert: BalsaServerSilent
        expr: max by (job, peer) (balsa_raft_peer_contact_seconds) > 15
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.job }}: the leader does not hear from {{ $labels.peer }}"}
      - alert: BalsaServerBehind
        expr: max by (job, peer) (balsa_raft_peer_lag_entries) > 10000
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.job }}: {{ $labels.peer }} is {{ $value }} entries behind"}
      - alert: BalsaManyElections
        expr: max by (job) (increase(balsa_raft_leader_changes_total[15m])) > 3
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.job }}: the leader changed {{ $value | printf \"%.0f\" }} times in 15 minutes"}
      - alert: BalsaSlowDisk
        expr: increase(balsa_log_commit_slow_total[10m]) > 10
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }}: the disk is slow"}
      - alert: BalsaLittleRoom
        expr: balsa_store_room_bytes < 1073741824
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }}: the disk has room for {{ $value | humanize1024 }}B more"}
      - alert: BalsaQuotaNearlyFull
        expr: balsa_store_quota_used_bytes / balsa_store_quota_bytes > 0.8
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }}: the state uses {{ $value | humanizePercentage }} of its quota"}
      - alert: BalsaStoreSetAside
        expr: balsa_store_set_aside_stores > 0
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }}: a damaged store was replaced"}
      - alert: BalsaCertificateExpires
        expr: balsa_tls_certificate_expiry_seconds < 7 * 86400
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }}: its certificate expires in {{ $value | humanizeDuration }}"}
      - alert: BalsaBackupTooOld
        # Only where backups are made. Each server knows those that it gave out since its start.
        expr: time() - max by (job) (max_over_time(balsa_backup_last_timestamp_seconds[30d])) > 36 * 3600
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.job }}: the last backup is {{ $value | humanizeDuration }} old"}
      - alert: BalsaBackupMissing
        # Only for targets with the label backups="expected". Covers backups that never worked, or not within the 30 days above.
        expr: group by (job) (up{backups="expected"}) unless group by (job) (max_over_time(balsa_backup_last_timestamp_seconds[36h]))
        for: 36h
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.job }}: no server reports a backup"}
      - alert: BalsaOpenPorts
        expr: balsa_open_ports > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }}: other machines get in without a certificate"}
