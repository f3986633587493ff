# Example alerts for applications that use the Spring Boot starter. See docs/using/spring.md#metrics.
# Elections of the same name are distinguished by the labels `cluster`, `namespace` and `job`. Remove a label from the rules if
# the candidates of one election differ in it. These rules need a running instance, so also alert on the application's `up`.
groups:
  - name: balsa-jobs
    rules:
      - alert: BalsaJobHasNotSucceeded
        # For daily jobs. For other intervals, copy the rule, select the jobs by name and adjust the limit.
        expr: min by (cluster, namespace, job, election, name) (balsa_job_last_success_age_seconds) > 26 * 3600
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.election }}: {{ $labels.name }} has not succeeded for {{ $value | humanizeDuration }}"}
      - alert: BalsaElectionHasNoLeader
        expr: max by (cluster, namespace, job, election) (balsa_election_leader) == 0
        for: 5m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.election }}: no instance is the leader, so no job runs"}
      - alert: BalsaJobIsBlocked
        # A follower may be unscheduled or unhealthy on purpose. If all instances are, the election has no leader.
        expr: >-
          balsa_job_blocked{reason!~"unscheduled|unhealthy"} == 1
          or (balsa_job_blocked == 1 and ignoring (name, reason) balsa_election_leader == 1)
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.election }}: {{ $labels.name }} is blocked on {{ $labels.instance }}: {{ $labels.reason }}"}
