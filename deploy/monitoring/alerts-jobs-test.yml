# promtool test rules alerts-jobs-test.yml
rule_files: [alerts-jobs.yml]
evaluation_interval: 1m
tests:
  - name: a job is overdue only if no instance knows of a recent success
    interval: 1m
    input_series:
      - {series: 'balsa_job_last_success_age_seconds{election="a", name="fine", instance="1"}', values: "100x10"}
      - {series: 'balsa_job_last_success_age_seconds{election="a", name="fine", instance="2"}', values: "97200x10"}
      - {series: 'balsa_job_last_success_age_seconds{election="a", name="stuck", instance="1"}', values: "97200x10"}
      - {series: 'balsa_job_last_success_age_seconds{election="a", name="stuck", instance="2"}', values: "NaN NaN NaN NaN NaN NaN NaN"}
    alert_rule_test:
      - eval_time: 6m
        alertname: BalsaJobHasNotSucceeded
        exp_alerts:
          - exp_labels: {severity: warning, election: a, name: stuck}
            exp_annotations: {summary: "a: stuck has not succeeded for 1d 3h 0m 0s"}
  - name: an election needs one leader
    interval: 1m
    input_series:
      - {series: 'balsa_election_leader{election="a", instance="1"}', values: "0x10"}
      - {series: 'balsa_election_leader{election="a", instance="2"}', values: "1x10"}
      - {series: 'balsa_election_leader{election="b", instance="1"}', values: "0x10"}
    alert_rule_test:
      - eval_time: 6m
        alertname: BalsaElectionHasNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, election: b}
            exp_annotations: {summary: "b: no instance is the leader, so no job runs"}
  - name: a disabled schedule matters only on the leader
    interval: 1m
    input_series:
      - {series: 'balsa_election_leader{election="a", instance="1"}', values: "0x10"}
      - {series: 'balsa_election_leader{election="a", instance="2"}', values: "1x10"}
      - {series: 'balsa_job_blocked{election="a", name="x", instance="1", reason="unscheduled"}', values: "1x10"}
      - {series: 'balsa_job_blocked{election="a", name="x", instance="2", reason="unscheduled"}', values: "1x10"}
      - {series: 'balsa_job_blocked{election="a", name="z", instance="1", reason="timeout"}', values: "1x10"}
      - {series: 'balsa_job_blocked{election="a", name="z", instance="2", reason="timeout"}', values: "0x10"}
    alert_rule_test:
      - eval_time: 6m
        alertname: BalsaJobIsBlocked
        exp_alerts:
          - exp_labels: {severity: warning, election: a, name: x, instance: "2", reason: unscheduled}
            exp_annotations: {summary: "a: x is blocked on 2: unscheduled"}
          - exp_labels: {severity: warning, election: a, name: z, instance: "1", reason: timeout}
            exp_annotations: {summary: "a: z is blocked on 1: timeout"}
  - name: an application in another namespace hides nothing
    interval: 1m
    input_series:
      - {series: 'balsa_election_leader{election="a", namespace="prod"}', values: "0x10"}
      - {series: 'balsa_election_leader{election="a", namespace="staging"}', values: "1x10"}
      - {series: 'balsa_job_last_success_age_seconds{election="a", name="x", namespace="prod"}', values: "97200x10"}
      - {series: 'balsa_job_last_success_age_seconds{election="a", name="x", namespace="staging"}', values: "100x10"}
    promql_expr_test:
      - eval_time: 6m
        expr: group by (alertname, namespace) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="BalsaElectionHasNoLeader", namespace="prod"}', value: 1}
          - {labels: '{alertname="BalsaJobHasNotSucceeded", namespace="prod"}', value: 1}
