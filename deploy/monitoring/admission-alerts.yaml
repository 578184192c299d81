# Alert rules for the Prometheus of one cluster. `runbook` is a path in Fairway's repository.
groups:
  - name: fairway-admission
    rules:
      - alert: FairwayAdmissionDown
        expr: absent(fairway_admission_rules_broken)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: No replica of the admission server answers.
          runbook: docs/runbooks/admission-down.md
      - alert: FairwayAdmissionRulesBroken
        expr: max without (instance, pod) (fairway_admission_rules_broken) == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The admission server cannot use the current rules.
          runbook: docs/runbooks/admission-rules-broken.md
      - alert: FairwayAdmissionCacheBehind
        expr: max without (instance, pod) (fairway_admission_cache_behind * fairway_admission_cache_synced) == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The admission server's copy of a resource is behind the cluster.
          runbook: docs/runbooks/admission-cache-behind.md
      - alert: FairwayAdmissionPolicyErrors
        expr: sum without (instance, pod) (increase(fairway_admission_policy_errors_total[5m])) > 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: The controller cannot write the tables of the policy, or its Lease.
          runbook: docs/runbooks/admission-policy-errors.md
      - alert: FairwayAdmissionCertificateExpiring
        expr: min without (instance, pod) (fairway_admission_certificate_not_after_timestamp_seconds > 0) - time() < 2 * 86400
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: The certificate of the admission server expires within two days.
          runbook: docs/runbooks/admission-certificate-expiring.md
