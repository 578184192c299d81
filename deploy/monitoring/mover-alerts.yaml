# Alert rules for the Prometheus of one cluster. `runbook` is a path in Fairway's repository.
groups:
  - name: fairway-mover
    rules:
      - alert: FairwayMoverDown
        expr: absent(fairway_mover_leader == 1)
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: No replica of the mover is the leader.
          runbook: docs/runbooks/mover-down.md
      - alert: FairwayMoverStalled
        expr: fairway_mover_leader == 1 unless time() - fairway_mover_last_pass_timestamp_seconds < 300
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The leader of the mover finishes no pass.
          runbook: docs/runbooks/mover-stalled.md
      - alert: FairwayMoveFailed
        expr: max without (instance, pod) (fairway_mover_failed_workloads) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Workloads have failed to move to {{ $labels.revision }}.
          runbook: docs/runbooks/move-failed.md
      - alert: FairwayRevisionStopped
        expr: max without (instance, pod) (fairway_mover_revision_stopped) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The mover has stopped all moves to {{ $labels.revision }}.
          runbook: docs/runbooks/revision-stopped.md
      - alert: FairwayUpgradeLate
        expr: max without (instance, pod) (fairway_mover_late) == 1
        for: 6h
        labels: { severity: warning }
        annotations:
          summary: The upgrade will not finish by its date without help.
          runbook: docs/runbooks/upgrade-late.md
      - alert: FairwayMoverPaused
        expr: max without (instance, pod) (fairway_mover_paused) == 1
        for: 1d
        labels: { severity: warning }
        annotations:
          summary: The Mesh has been paused for a day.
          runbook: docs/runbooks/mover-paused.md
      - alert: FairwayMoverErrors
        expr: sum without (instance, pod) (increase(fairway_mover_failed_passes_total[5m])) > 0
        for: 20m
        labels: { severity: warning }
        annotations:
          summary: The mover keeps failing to read its rules, the cluster or the cloud.
          runbook: docs/runbooks/mover-errors.md
      # The problem of a failed rollback disappears during each further attempt.
      - alert: FairwayMachinesNeedHelp
        expr: max without (instance, pod) (max_over_time(fairway_mover_machine_problems[5m])) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: Updates of virtual machines have failed, or cannot begin.
          runbook: docs/runbooks/machines-need-help.md
