# Each alert is silent shortly before its time, and fires shortly after it. Samples are one minute apart.
rule_files: [mover-alerts.yaml, admission-alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - { series: 'fairway_mover_leader{pod="a"}', values: 1+0x19 0+0x40 }
      - { series: 'fairway_mover_leader{pod="b"}', values: 0+0x60 }
    alert_rule_test:
      - { alertname: FairwayMoverDown, eval_time: 29m, exp_alerts: [] }
      - alertname: FairwayMoverDown
        eval_time: 31m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: No replica of the mover is the leader.
              runbook: docs/runbooks/mover-down.md
  - interval: 1m
    input_series:
      - { series: 'fairway_mover_leader{pod="a"}', values: 1+0x60 }
      - { series: 'fairway_mover_leader{pod="b"}', values: 0+0x60 }
      - { series: 'fairway_mover_last_pass_timestamp_seconds{pod="a"}', values: 0+60x20 1200+0x40 }
    alert_rule_test:
      - { alertname: FairwayMoverStalled, eval_time: 34m, exp_alerts: [] }
      - alertname: FairwayMoverStalled
        eval_time: 36m
        exp_alerts:
          - exp_labels: { severity: warning, pod: a }
            exp_annotations:
              summary: The leader of the mover finishes no pass.
              runbook: docs/runbooks/mover-stalled.md
  - interval: 1m
    input_series:
      - { series: 'fairway_mover_failed_workloads{pod="a",revision="1-26-0"}', values: 0+0x19 1+0x40 }
    alert_rule_test:
      - { alertname: FairwayMoveFailed, eval_time: 34m, exp_alerts: [] }
      - alertname: FairwayMoveFailed
        eval_time: 36m
        exp_alerts:
          - exp_labels: { severity: warning, revision: 1-26-0 }
            exp_annotations:
              summary: Workloads have failed to move to 1-26-0.
              runbook: docs/runbooks/move-failed.md
  - interval: 1m
    input_series:
      - { series: 'fairway_mover_revision_stopped{pod="a",revision="1-26-0"}', values: _x20 1+0x40 }
    alert_rule_test:
      - { alertname: FairwayRevisionStopped, eval_time: 20m, exp_alerts: [] }
      - alertname: FairwayRevisionStopped
        eval_time: 22m
        exp_alerts:
          - exp_labels: { severity: critical, revision: 1-26-0 }
            exp_annotations:
              summary: The mover has stopped all moves to 1-26-0.
              runbook: docs/runbooks/revision-stopped.md
  - interval: 1m
    input_series:
      - { series: 'fairway_mover_late{pod="a"}', values: 0+0x19 1+0x100 stale }
      - { series: 'fairway_mover_late{pod="b"}', values: _x121 1+0x300 }
    alert_rule_test:
      - { alertname: FairwayUpgradeLate, eval_time: 379m, exp_alerts: [] }
      - alertname: FairwayUpgradeLate
        eval_time: 381m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: The upgrade will not finish by its date without help.
              runbook: docs/runbooks/upgrade-late.md
  - interval: 1m
    input_series:
      - { series: 'fairway_mover_paused{pod="a"}', values: 0+0x19 1+0x1500 }
    alert_rule_test:
      - { alertname: FairwayMoverPaused, eval_time: 1459m, exp_alerts: [] }
      - alertname: FairwayMoverPaused
        eval_time: 1461m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: The Mesh has been paused for a day.
              runbook: docs/runbooks/mover-paused.md
  - interval: 1m
    input_series:
      - { series: 'fairway_admission_rules_broken{pod="a"}', values: 0+0x19 stale }
      - { series: 'fairway_admission_rules_broken{pod="b"}', values: 0+0x5 stale }
    alert_rule_test:
      - { alertname: FairwayAdmissionDown, eval_time: 24m, exp_alerts: [] }
      - alertname: FairwayAdmissionDown
        eval_time: 26m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: No replica of the admission server answers.
              runbook: docs/runbooks/admission-down.md
  - interval: 1m
    input_series:
      - { series: 'fairway_admission_rules_broken{pod="a"}', values: 0+0x19 1+0x40 }
    alert_rule_test:
      - { alertname: FairwayAdmissionRulesBroken, eval_time: 29m, exp_alerts: [] }
      - alertname: FairwayAdmissionRulesBroken
        eval_time: 31m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: The admission server cannot use the current rules.
              runbook: docs/runbooks/admission-rules-broken.md
  - interval: 1m
    input_series:
      - { series: 'fairway_admission_cache_behind{pod="a", resource="services."}', values: 0+0x19 1+0x40 }
      - { series: 'fairway_admission_cache_synced{pod="a", resource="services."}', values: 1+0x60 }
      - { series: 'fairway_admission_cache_behind{pod="a", resource="forbidden."}', values: 1+0x60 }
      - { series: 'fairway_admission_cache_synced{pod="a", resource="forbidden."}', values: 0+0x60 }
    alert_rule_test:
      - { alertname: FairwayAdmissionCacheBehind, eval_time: 29m, exp_alerts: [] }
      - alertname: FairwayAdmissionCacheBehind
        eval_time: 31m
        exp_alerts:
          - exp_labels: { severity: warning, resource: services. }
            exp_annotations:
              summary: The admission server's copy of a resource is behind the cluster.
              runbook: docs/runbooks/admission-cache-behind.md
  - interval: 1m
    input_series:
      - { series: 'fairway_admission_policy_errors_total{pod="a"}', values: 0+0x4 1+0x14 30+30x40 }
    alert_rule_test:
      - { alertname: FairwayAdmissionPolicyErrors, eval_time: 16m, exp_alerts: [] }
      - { alertname: FairwayAdmissionPolicyErrors, eval_time: 29m, exp_alerts: [] }
      - alertname: FairwayAdmissionPolicyErrors
        eval_time: 31m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: The controller cannot write the tables of the policy, or its Lease.
              runbook: docs/runbooks/admission-policy-errors.md
  - interval: 1m
    input_series:
      - { series: 'fairway_admission_certificate_not_after_timestamp_seconds{pod="a"}', values: 174000+0x60 }
      - { series: 'fairway_admission_certificate_not_after_timestamp_seconds{pod="policy-mode"}', values: 0+0x60 }
    alert_rule_test:
      - { alertname: FairwayAdmissionCertificateExpiring, eval_time: 29m, exp_alerts: [] }
      - alertname: FairwayAdmissionCertificateExpiring
        eval_time: 32m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: The certificate of the admission server expires within two days.
              runbook: docs/runbooks/admission-certificate-expiring.md
  - interval: 1m
    input_series:
      - { series: 'fairway_mover_failed_passes_total{pod="a"}', values: 0 1+0x18 2+1x40 }
    alert_rule_test:
      - { alertname: FairwayMoverErrors, eval_time: 39m, exp_alerts: [] }
      - alertname: FairwayMoverErrors
        eval_time: 41m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: The mover keeps failing to read its rules, the cluster or the cloud.
              runbook: docs/runbooks/mover-errors.md
  - interval: 1m
    input_series:
      - { series: 'fairway_mover_machine_problems{pod="a",code="group-stopped"}', values: 1+0x10 0+0x2 1+0x26 }
    alert_rule_test:
      - { alertname: FairwayMachinesNeedHelp, eval_time: 29m, exp_alerts: [] }
      - alertname: FairwayMachinesNeedHelp
        eval_time: 31m
        exp_alerts:
          - exp_labels: { severity: warning, code: group-stopped }
            exp_annotations:
              summary: Updates of virtual machines have failed, or cannot begin.
              runbook: docs/runbooks/machines-need-help.md
