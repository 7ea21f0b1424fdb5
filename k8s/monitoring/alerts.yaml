# Prometheus alert rules for Sampo. docs/operations/monitoring.md says what to do for each alert.
# They expect job="sampo", and tell clusters apart by the optional label "namespace".
groups:
  - name: sampo
    rules:
      - alert: SampoNoTargets
        expr: absent(up{job="sampo"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus finds no Sampo node to scrape."

      - alert: SampoNodeDown
        expr: up{job="sampo"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped."

      - alert: SampoNodeNotReady
        expr: sampo_ready{job="sampo"} == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is running but not ready."

      - alert: SampoNodeRestarting
        expr: changes(sampo_start_time_seconds{job="sampo"}[30m]) > 2
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has restarted more than twice in 30 minutes."

      - alert: SampoNoLeader
        expr: sampo_raft_has_leader{job="sampo"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no Raft leader."

      - alert: SampoLeaderFlapping
        expr: max by (namespace) (increase(sampo_raft_leader_changes_total{job="sampo"}[15m])) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The Raft leader changes repeatedly."

      - alert: SampoPeerUnreachable
        expr: min by (namespace, peer_id) (sampo_peer_reachable{job="sampo"}) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Peer {{ $labels.peer_id }} is unreachable from at least one other peer."

      - alert: SampoPeerFault
        expr: |
          max by (namespace, peer_id, cause)
            (sampo_peer_fault{job="sampo", cause!~"API_KEY_MISSING|CERTIFICATE_EXPIRING|CLOCK_SKEW|DISK_LOW"}) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Peer {{ $labels.peer_id }} has the fault {{ $labels.cause }}. Run 'sampo status' for the remedy."

      - alert: SampoPeerAtRisk
        expr: |
          max by (namespace, peer_id, cause)
            (sampo_peer_fault{job="sampo", cause=~"API_KEY_MISSING|CERTIFICATE_EXPIRING|CLOCK_SKEW|DISK_LOW"}) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Peer {{ $labels.peer_id }} has the warning {{ $labels.cause }}. Run 'sampo status' for the remedy."

      - alert: SampoClockSkew
        expr: sampo_peers_with_clock_skew{job="sampo"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from those of other peers."

      - alert: SampoShardUnavailable
        expr: min by (namespace, id) (sampo_shards_unavailable{job="sampo"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Collection {{ $labels.id }} has shards without a reachable active replica."

      - alert: SampoShardUnderReplicated
        expr: max by (namespace, id) (sampo_shards_under_replicated{job="sampo"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Collection {{ $labels.id }} has fewer active replicas than configured."

      - alert: SampoReplicaDamaged
        expr: sampo_replicas_damaged{job="sampo"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has replicas that cannot be opened."

      - alert: SampoReplicaLagging
        expr: |
          max by (namespace, id, shard, peer_id) (sampo_replica_lag_operations{job="sampo"}) > 1000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Shard {{ $labels.shard }} of {{ $labels.id }} lags on peer {{ $labels.peer_id }}."

      - alert: SampoTransferStalled
        expr: |
          changes(sampo_transfer_progress_ratio{job="sampo"}[5m]) == 0
          or sampo_transfer_elapsed_seconds{job="sampo"} > 6 * 3600
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A transfer of {{ $labels.id }} to peer {{ $labels.peer_id }} is not finishing."

      - alert: SampoTransfersFailing
        expr: |
          sum by (namespace)
            (increase(sampo_transfers_total{job="sampo", outcome="aborted"}[30m])) > 3
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Shard transfers are aborted repeatedly."

      - alert: SampoRestErrors
        expr: |
          sum by (namespace, instance)
            (rate(rest_responses_total{job="sampo", status=~"408|5..", status!="501"}[5m]))
          / sum by (namespace, instance) (rate(rest_responses_total{job="sampo"}[5m])) > 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "More than 5% of the REST requests to {{ $labels.instance }} fail."

      - alert: SampoGrpcErrors
        expr: |
          sum by (namespace, instance)
            (rate(grpc_responses_total{job="sampo", status=~"2|4|13|14|15"}[5m]))
          / sum by (namespace, instance) (rate(grpc_responses_total{job="sampo"}[5m])) > 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "More than 5% of the gRPC requests to {{ $labels.instance }} fail."

      - alert: SampoDiskLow
        expr: sampo_disk_available_bytes{job="sampo"} / sampo_disk_size_bytes{job="sampo"} < 0.2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.volume }} volume of {{ $labels.instance }} is over 80% full."

      - alert: SampoDiskFull
        expr: sampo_disk_available_bytes{job="sampo"} / sampo_disk_size_bytes{job="sampo"} < 0.05
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The {{ $labels.volume }} volume of {{ $labels.instance }} is over 95% full."

      - alert: SampoDiskSlow
        expr: |
          rate(sampo_journal_fsync_seconds_sum{job="sampo"}[5m])
          / rate(sampo_journal_fsync_seconds_count{job="sampo"}[5m]) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "WAL fsyncs on {{ $labels.instance }} take more than 100 ms on average."

      - alert: SampoHeapHigh
        expr: sampo_heap_after_gc_bytes{job="sampo"} / sampo_heap_max_bytes{job="sampo"} > 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The heap of {{ $labels.instance }} stays over 90% full after garbage collection."

      - alert: SampoGcOverhead
        expr: sum without (collector) (rate(sampo_gc_seconds_total{job="sampo"}[5m])) > 0.2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} spends more than 20% of its time in garbage collection."

      - alert: SampoMemoryBudgetExhausted
        expr: rate(sampo_memory_budget_rejections_total{job="sampo"}[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps rejecting work for lack of memory."

      - alert: SampoQuotaExceeded
        expr: quota_exceeded{job="sampo"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has exceeded its {{ $labels.resource }} quota."

      - alert: SampoProcessLimitNear
        expr: |
          process_open_fds{job="sampo"} / process_max_fds{job="sampo"} > 0.8
          or process_open_mmaps{job="sampo"} / system_max_mmaps{job="sampo"} > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is running out of file descriptors or memory mappings."

      - alert: SampoBackupOverdue
        expr: |
          min by (namespace, schedule) (sampo_backup_age_seconds{job="sampo"})
          > 2 * max by (namespace, schedule) (sampo_backup_interval_seconds{job="sampo"})
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Schedule {{ $labels.schedule }} has made no good backup for two intervals."

      - alert: SampoArchiveOverdue
        expr: max by (namespace, collection) (sampo_archive_age_seconds{job="sampo"}) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The last five minutes of {{ $labels.collection }} cannot be restored."

      - alert: SampoArchiveDamaged
        expr: max by (namespace, collection) (sampo_archive_damaged{job="sampo"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The archive of {{ $labels.collection }} has lost a file or had a second writer."

      - alert: SampoStandbyLagging
        expr: max by (namespace, collection) (sampo_standby_lag_seconds{job="sampo"}) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The standby of {{ $labels.collection }} is more than a minute behind."

      - alert: SampoStandbyDisconnected
        expr: max by (namespace) (sampo_standby_connected{job="sampo"}) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: A standby cannot follow its source.

      - alert: SampoStandbyNotFollowing
        expr: |
          max by (namespace, state)
            (sampo_standby_collections{job="sampo", state!~"following|copying"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A collection of a standby stays in the state {{ $labels.state }}."

      - alert: SampoStandbyDiffers
        expr: |
          max by (namespace, kind)
            (sampo_standby_differences{job="sampo", kind!="collection"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A standby has a difference from its source: {{ $labels.kind }}."
