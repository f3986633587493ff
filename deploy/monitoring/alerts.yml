# Prometheus alert rules. Each Balsa cluster needs its own combination of the target labels `cluster`, `namespace` and `job`, of
# which only `job` is required. docs/operating/monitoring.md#prometheus describes the setup.
# docs/operating/troubleshooting.md#alerts describes how to respond to each alert.
groups:
  - name: balsa
    rules:
      - record: balsa:cluster:monitored
        # One series for each cluster that has targets, even if all scrapes fail. The rule reads its own result, so it remembers
        # a cluster that it has recognized only by its metrics.
        expr: >-
          group by (cluster, namespace, job) (
            balsa_raft_has_leader or up{job="balsa"} or up{balsa="server"}
            or (up and on (cluster, namespace, job) last_over_time(balsa:cluster:monitored[1d])))
      - alert: BalsaNoLeader
        # A cluster that has had no targets for an hour counts as deleted.
        expr: >-
          last_over_time(balsa:cluster:monitored[1h])
          unless on (cluster, namespace, job) balsa_raft_has_leader == 1
        for: 15s
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.job }}: no server reports a leader; the cluster is unavailable or cannot be scraped"}
      - alert: BalsaScrapeFailing
        expr: up == 0 and on (cluster, namespace, job) balsa:cluster:monitored
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }}: the server is down, unreachable or denies the scrape"}
      - alert: BalsaOutOfRoom
        expr: max by (cluster, namespace, job) (balsa_store_short) == 1
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.job }}: out of disk space or over quota; writes that add data are rejected"}
      - alert: BalsaStatesDiffer
        expr: max by (cluster, namespace, job) (increase(balsa_divergence_mismatches_total[15m])) > 0
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.job }}: a server's data has diverged from the other replicas"}
      - alert: BalsaServerSilent
        expr: max by (cluster, namespace, job, peer) (balsa_raft_peer_contact_seconds) > 15
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.job }}: {{ $labels.peer }} is not responding to the leader"}
      - alert: BalsaServerStuck
        expr: balsa_raft_stalled_seconds > 0
        for: 15s
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }}: the server is running but stuck, probably on its disk"}
      - alert: BalsaServerSlow
        # Like the finding member-slow: very slow, or clearly slower than another server of the cluster.
        expr: >-
          balsa_raft_sustained_delay_seconds >= 0.1
          or (balsa_raft_sustained_delay_seconds >= 0.025)
          >= on (cluster, namespace, job) group_left ()
          4 * min by (cluster, namespace, job) (max by (cluster, namespace, job, instance) (balsa_raft_sustained_delay_seconds))
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }}: slow {{ $labels.cause }} delays its work by {{ $value | humanizeDuration }}"}
      - alert: BalsaServerCutOff
        expr: >-
          (balsa_raft_has_leader == 0 unless balsa_raft_stalled_seconds > 0)
          and on (cluster, namespace, job) max by (cluster, namespace, job) (balsa_raft_is_leader) == 1
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }}: the server is running, but has no contact with the leader"}
      - alert: BalsaSharedNode
        # Like the finding shared-node: one node has several voters, and the others are no majority.
        expr: >-
          2 * (sum by (cluster, namespace, job, node_name) (balsa_voter_location{node_name!=""}) > 1)
          >= on (cluster, namespace, job) group_left () max by (cluster, namespace, job) (balsa_raft_voters)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }}: the loss of node {{ $labels.node_name }} would stop the cluster; run each server on a separate node"
      - alert: BalsaSlowWrites
        expr: >-
          sum by (cluster, namespace, job) (rate(balsa_proposals_commit_seconds_sum[5m]))
          / sum by (cluster, namespace, job) (rate(balsa_proposals_commit_seconds_count[5m])) > 0.25
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.job }}: a write takes {{ $value | humanizeDuration }} on average"}
      - alert: BalsaServerBehind
        expr: max by (cluster, namespace, job, peer) (balsa_raft_peer_lag_entries) > 10000
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.job }}: {{ $labels.peer }} is {{ $value }} log entries behind the leader"}
      - alert: BalsaManyElections
        expr: max by (cluster, namespace, job) (increase(balsa_raft_leader_changes_total[15m])) > 3
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.job }}: the leader changed {{ $value | printf \"%.0f\" }} times in 15 minutes"}
      - alert: BalsaSlowDisk
        expr: increase(balsa_log_commit_slow_total[10m]) > 10
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }}: disk writes to the Raft log are slow"}
      - alert: BalsaLittleRoom
        expr: balsa_store_room_bytes < 1073741824
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }}: only {{ $value | humanize1024 }}B of disk space is available"}
      - alert: BalsaQuotaNearlyFull
        expr: balsa_store_quota_used_bytes / balsa_store_quota_bytes > 0.8
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }}: stored data uses {{ $value | humanizePercentage }} of the storage quota"}
      - alert: BalsaManyConnections
        expr: balsa_http_connections / balsa_http_connections_limit >= 0.8
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }}: {{ $value | humanizePercentage }} of the client connections are in use; raise --max-connections"}
      - alert: BalsaStoreSetAside
        expr: balsa_store_set_aside_stores > 0
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }}: a corrupt store was quarantined and replaced"}
      - alert: BalsaCertificateExpires
        expr: balsa_tls_certificate_expiry_seconds < 7 * 86400
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }}: the TLS certificate expires in {{ $value | humanizeDuration }}"}
      - alert: BalsaBackupTooOld
        # Fires only for clusters that have been backed up. Each server reports the last backup it has served since it started.
        expr: time() - max by (cluster, namespace, job) (max_over_time(balsa_backup_last_timestamp_seconds[30d])) > 36 * 3600
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.job }}: the last backup is {{ $value | humanizeDuration }} old"}
      - alert: BalsaBackupMissing
        # Fires if no backup has ever succeeded, or none since the servers restarted. The target label backups="none" disables it.
        expr: >-
          balsa:cluster:monitored
          unless on (cluster, namespace, job) up{backups="none"}
          unless on (cluster, namespace, job) max_over_time(balsa_backup_last_timestamp_seconds[36h])
        for: 36h
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.job }}: no server reports a backup"}
      - alert: BalsaLockHolderFailed
        # Every server counts the same events.
        expr: >-
          max by (cluster, namespace, job) (
            increase(balsa_locks_failed_total[15m]) > 0 or increase(balsa_locks_expired_total[15m]) > 0)
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.job }}: an application's leader or lock holder has failed"}
      - alert: BalsaOpenPorts
        expr: balsa_open_ports > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }}: a port accepts unauthenticated connections from other machines"}
