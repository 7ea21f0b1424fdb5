# Run with `promtool test rules alerts.test.yaml`. Each series is healthy for an hour, then faulty.
rule_files: [alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - series: up{job="sampo", instance="a"}
        values: 1x59 stale
    alert_rule_test:
      - {alertname: SampoNoTargets, eval_time: 64m}
      - alertname: SampoNoTargets
        eval_time: 75m
        exp_alerts:
          - exp_labels: {severity: critical, job: sampo}
            exp_annotations:
              summary: Prometheus finds no Sampo node to scrape.

  - interval: 1m
    input_series:
      - series: up{job="sampo", instance="a"}
        values: 1x59 0x120
    alert_rule_test:
      - {alertname: SampoNodeDown, eval_time: 61m}
      - alertname: SampoNodeDown
        eval_time: 72m
        exp_alerts:
          - exp_labels: {severity: critical, job: sampo, instance: a}
            exp_annotations:
              summary: a cannot be scraped.

  - interval: 1m
    input_series:
      - series: sampo_ready{job="sampo", instance="a"}
        values: 1x59 0x120
    alert_rule_test:
      - {alertname: SampoNodeNotReady, eval_time: 74m}
      - alertname: SampoNodeNotReady
        eval_time: 85m
        exp_alerts:
          - exp_labels: {severity: warning, job: sampo, instance: a}
            exp_annotations:
              summary: a is running but not ready.

  - interval: 1m
    input_series:
      - series: sampo_start_time_seconds{job="sampo", instance="a"}
        values: 1x50 2x8 3+1x120
    alert_rule_test:
      - {alertname: SampoNodeRestarting, eval_time: 59m}
      - alertname: SampoNodeRestarting
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: warning, job: sampo, instance: a}
            exp_annotations:
              summary: a has restarted more than twice in 30 minutes.

  - interval: 1m
    input_series:
      - series: sampo_raft_has_leader{job="sampo", instance="a"}
        values: 1x59 0x120
    alert_rule_test:
      - {alertname: SampoNoLeader, eval_time: 61m}
      - alertname: SampoNoLeader
        eval_time: 72m
        exp_alerts:
          - exp_labels: {severity: critical, job: sampo, instance: a}
            exp_annotations:
              summary: a has no Raft leader.

  - interval: 1m
    input_series:
      - series: sampo_raft_leader_changes_total{job="sampo", instance="a"}
        values: 0+0x59 0+1x120
    alert_rule_test:
      - {alertname: SampoLeaderFlapping, eval_time: 64m}
      - alertname: SampoLeaderFlapping
        eval_time: 75m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: The Raft leader changes repeatedly.

  - interval: 1m
    input_series:
      - series: sampo_peer_reachable{job="sampo", instance="a", peer_id="7"}
        values: 1x59 0x120
    alert_rule_test:
      - {alertname: SampoPeerUnreachable, eval_time: 64m}
      - alertname: SampoPeerUnreachable
        eval_time: 75m
        exp_alerts:
          - exp_labels: {severity: warning, peer_id: "7"}
            exp_annotations:
              summary: Peer 7 is unreachable from at least one other peer.

  - interval: 1m
    input_series:
      - series: sampo_peer_fault{job="sampo", instance="a", peer_id="7", cause="DISK_FULL"}
        values: _x60 1x120
      - series: sampo_peer_fault{job="sampo", instance="a", peer_id="8", cause="CERTIFICATE_EXPIRING"}
        values: _x60 1x120
    alert_rule_test:
      - {alertname: SampoPeerFault, eval_time: 64m}
      - alertname: SampoPeerFault
        eval_time: 80m
        exp_alerts:
          - exp_labels: {severity: critical, peer_id: "7", cause: DISK_FULL}
            exp_annotations:
              summary: Peer 7 has the fault DISK_FULL. Run 'sampo status' for the remedy.
      - {alertname: SampoPeerAtRisk, eval_time: 69m}
      - alertname: SampoPeerAtRisk
        eval_time: 80m
        exp_alerts:
          - exp_labels: {severity: warning, peer_id: "8", cause: CERTIFICATE_EXPIRING}
            exp_annotations:
              summary: Peer 8 has the warning CERTIFICATE_EXPIRING. Run 'sampo status' for the remedy.

  - interval: 1m
    input_series:
      - series: sampo_peers_with_clock_skew{job="sampo", instance="a"}
        values: 0x59 1x120
    alert_rule_test:
      - {alertname: SampoClockSkew, eval_time: 69m}
      - alertname: SampoClockSkew
        eval_time: 80m
        exp_alerts:
          - exp_labels: {severity: warning, job: sampo, instance: a}
            exp_annotations:
              summary: The clock of a differs from those of other peers.

  - interval: 1m
    input_series:
      - series: sampo_shards_unavailable{job="sampo", instance="a", id="c"}
        values: 0x59 1x120
    alert_rule_test:
      - {alertname: SampoShardUnavailable, eval_time: 60m}
      - alertname: SampoShardUnavailable
        eval_time: 71m
        exp_alerts:
          - exp_labels: {severity: critical, id: c}
            exp_annotations:
              summary: Collection c has shards without a reachable active replica.

  - interval: 1m
    input_series:
      - series: sampo_shards_under_replicated{job="sampo", instance="a", id="c"}
        values: 0x59 1x120
    alert_rule_test:
      - {alertname: SampoShardUnderReplicated, eval_time: 74m}
      - alertname: SampoShardUnderReplicated
        eval_time: 85m
        exp_alerts:
          - exp_labels: {severity: warning, id: c}
            exp_annotations:
              summary: Collection c has fewer active replicas than configured.

  - interval: 1m
    input_series:
      - series: sampo_replicas_damaged{job="sampo", instance="a"}
        values: 0x59 1x120
    alert_rule_test:
      - {alertname: SampoReplicaDamaged, eval_time: 60m}
      - alertname: SampoReplicaDamaged
        eval_time: 71m
        exp_alerts:
          - exp_labels: {severity: critical, job: sampo, instance: a}
            exp_annotations:
              summary: a has replicas that cannot be opened.

  - interval: 1m
    input_series:
      - series: sampo_replica_lag_operations{job="sampo", instance="a", id="c", shard="0", peer_id="7"}
        values: 900x59 1100x120
    alert_rule_test:
      - {alertname: SampoReplicaLagging, eval_time: 69m}
      - alertname: SampoReplicaLagging
        eval_time: 80m
        exp_alerts:
          - exp_labels: {severity: warning, id: c, shard: "0", peer_id: "7"}
            exp_annotations:
              summary: Shard 0 of c lags on peer 7.

  - interval: 1m
    input_series:
      - series: sampo_transfer_progress_ratio{job="sampo", instance="a", id="c", peer_id="7"}
        values: 0+0.01x59 0.6x120
    alert_rule_test:
      - {alertname: SampoTransferStalled, eval_time: 74m}
      - alertname: SampoTransferStalled
        eval_time: 85m
        exp_alerts:
          - exp_labels: {severity: warning, job: sampo, instance: a, id: c, peer_id: "7"}
            exp_annotations:
              summary: A transfer of c to peer 7 is not finishing.

  - interval: 1m
    input_series:
      - series: sampo_transfers_total{job="sampo", instance="a", outcome="aborted"}
        values: 0+0x59 0+1x120
    alert_rule_test:
      - {alertname: SampoTransfersFailing, eval_time: 64m}
      - alertname: SampoTransfersFailing
        eval_time: 75m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: Shard transfers are aborted repeatedly.

  - interval: 1m
    input_series:
      - series: rest_responses_total{job="sampo", instance="a", status="200"}
        values: 0+100x59 6000+100x120
      - series: rest_responses_total{job="sampo", instance="a", status="503"}
        values: 0+4x59 240+10x120
    alert_rule_test:
      - {alertname: SampoRestErrors, eval_time: 64m}
      - alertname: SampoRestErrors
        eval_time: 75m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations:
              summary: More than 5% of the REST requests to a fail.

  - interval: 1m
    input_series:
      - series: grpc_responses_total{job="sampo", instance="a", status="0"}
        values: 0+100x59 6000+100x120
      - series: grpc_responses_total{job="sampo", instance="a", status="14"}
        values: 0+4x59 240+10x120
    alert_rule_test:
      - {alertname: SampoGrpcErrors, eval_time: 64m}
      - alertname: SampoGrpcErrors
        eval_time: 75m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations:
              summary: More than 5% of the gRPC requests to a fail.

  - interval: 1m
    input_series:
      - series: sampo_disk_available_bytes{job="sampo", instance="a", volume="storage"}
        values: 21x59 19x120
      - series: sampo_disk_size_bytes{job="sampo", instance="a", volume="storage"}
        values: 100x59 100x120
    alert_rule_test:
      - {alertname: SampoDiskLow, eval_time: 69m}
      - alertname: SampoDiskLow
        eval_time: 80m
        exp_alerts:
          - exp_labels: {severity: warning, job: sampo, instance: a, volume: storage}
            exp_annotations:
              summary: The storage volume of a is over 80% full.

  - interval: 1m
    input_series:
      - series: sampo_disk_available_bytes{job="sampo", instance="a", volume="storage"}
        values: 6x59 4x120
      - series: sampo_disk_size_bytes{job="sampo", instance="a", volume="storage"}
        values: 100x59 100x120
    alert_rule_test:
      - {alertname: SampoDiskFull, eval_time: 60m}
      - alertname: SampoDiskFull
        eval_time: 71m
        exp_alerts:
          - exp_labels: {severity: critical, job: sampo, instance: a, volume: storage}
            exp_annotations:
              summary: The storage volume of a is over 95% full.

  - interval: 1m
    input_series:
      - series: sampo_journal_fsync_seconds_sum{job="sampo", instance="a"}
        values: 0+5x59 300+20x120
      - series: sampo_journal_fsync_seconds_count{job="sampo", instance="a"}
        values: 0+100x59 6000+100x120
    alert_rule_test:
      - {alertname: SampoDiskSlow, eval_time: 69m}
      - alertname: SampoDiskSlow
        eval_time: 80m
        exp_alerts:
          - exp_labels: {severity: warning, job: sampo, instance: a}
            exp_annotations:
              summary: WAL fsyncs on a take more than 100 ms on average.

  - interval: 1m
    input_series:
      - series: sampo_heap_after_gc_bytes{job="sampo", instance="a"}
        values: 89x59 91x120
      - series: sampo_heap_max_bytes{job="sampo", instance="a"}
        values: 100x59 100x120
    alert_rule_test:
      - {alertname: SampoHeapHigh, eval_time: 74m}
      - alertname: SampoHeapHigh
        eval_time: 85m
        exp_alerts:
          - exp_labels: {severity: warning, job: sampo, instance: a}
            exp_annotations:
              summary: The heap of a stays over 90% full after garbage collection.

  - interval: 1m
    input_series:
      - series: sampo_gc_seconds_total{job="sampo", instance="a", collector="young"}
        values: 0+6x59 360+18x120
    alert_rule_test:
      - {alertname: SampoGcOverhead, eval_time: 69m}
      - alertname: SampoGcOverhead
        eval_time: 80m
        exp_alerts:
          - exp_labels: {severity: warning, job: sampo, instance: a}
            exp_annotations:
              summary: a spends more than 20% of its time in garbage collection.

  - interval: 1m
    input_series:
      - series: sampo_memory_budget_rejections_total{job="sampo", instance="a"}
        values: 0+0x59 0+1x120
    alert_rule_test:
      - {alertname: SampoMemoryBudgetExhausted, eval_time: 69m}
      - alertname: SampoMemoryBudgetExhausted
        eval_time: 80m
        exp_alerts:
          - exp_labels: {severity: warning, job: sampo, instance: a}
            exp_annotations:
              summary: a keeps rejecting work for lack of memory.

  - interval: 1m
    input_series:
      - series: quota_exceeded{job="sampo", instance="a", resource="disk_usage"}
        values: 0x59 1x120
    alert_rule_test:
      - {alertname: SampoQuotaExceeded, eval_time: 60m}
      - alertname: SampoQuotaExceeded
        eval_time: 71m
        exp_alerts:
          - exp_labels: {severity: critical, job: sampo, instance: a, resource: disk_usage}
            exp_annotations:
              summary: a has exceeded its disk_usage quota.

  - interval: 1m
    input_series:
      - series: process_open_mmaps{job="sampo", instance="a"}
        values: 79x59 81x120
      - series: system_max_mmaps{job="sampo", instance="a"}
        values: 100x59 100x120
    alert_rule_test:
      - {alertname: SampoProcessLimitNear, eval_time: 69m}
      - alertname: SampoProcessLimitNear
        eval_time: 80m
        exp_alerts:
          - exp_labels: {severity: warning, job: sampo, instance: a}
            exp_annotations:
              summary: a is running out of file descriptors or memory mappings.

  - interval: 1m
    input_series:
      - series: sampo_backup_age_seconds{job="sampo", instance="a", schedule="hourly"}
        values: 7100x59 7300x120
      - series: sampo_backup_interval_seconds{job="sampo", instance="a", schedule="hourly"}
        values: 3600x180
    alert_rule_test:
      - {alertname: SampoBackupOverdue, eval_time: 69m}
      - alertname: SampoBackupOverdue
        eval_time: 80m
        exp_alerts:
          - exp_labels: {severity: warning, schedule: hourly}
            exp_annotations:
              summary: Schedule hourly has made no good backup for two intervals.

  - name: an archive is damaged
    interval: 1m
    input_series:
      - series: sampo_archive_damaged{job="sampo", instance="a", collection="c"}
        values: 0x9 1x30
    alert_rule_test:
      - {alertname: SampoArchiveDamaged, eval_time: 9m}
      - alertname: SampoArchiveDamaged
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, collection: c}
            exp_annotations:
              summary: The archive of c has lost a file or had a second writer.

  - name: an archive and a standby fall behind
    interval: 1m
    input_series:
      - series: sampo_archive_age_seconds{job="sampo", instance="a", collection="c"}
        values: 5x9 400x30
      - series: sampo_standby_lag_seconds{job="sampo", instance="a", collection="c"}
        values: 1x9 90x30
      - series: sampo_standby_connected{job="sampo", instance="a"}
        values: 1x9 0x30
      - series: sampo_standby_collections{job="sampo", instance="a", state="following"}
        values: 3x40
      - series: sampo_standby_collections{job="sampo", instance="a", state="stopped"}
        values: 0x9 1x30
      - series: sampo_standby_differences{job="sampo", instance="a", kind="collection"}
        values: 0x9 1x30
      - series: sampo_standby_differences{job="sampo", instance="a", kind="alias"}
        values: 0x9 1x30
    alert_rule_test:
      - {alertname: SampoArchiveOverdue, eval_time: 14m}
      - {alertname: SampoStandbyLagging, eval_time: 14m}
      - {alertname: SampoStandbyDisconnected, eval_time: 11m}
      - {alertname: SampoStandbyNotFollowing, eval_time: 24m}
      - {alertname: SampoStandbyDiffers, eval_time: 24m}
      - alertname: SampoArchiveOverdue
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, collection: c}
            exp_annotations:
              summary: The last five minutes of c cannot be restored.
      - alertname: SampoStandbyLagging
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, collection: c}
            exp_annotations:
              summary: The standby of c is more than a minute behind.
      - alertname: SampoStandbyDisconnected
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: A standby cannot follow its source.
      - alertname: SampoStandbyNotFollowing
        eval_time: 26m
        exp_alerts:
          - exp_labels: {severity: warning, state: stopped}
            exp_annotations:
              summary: A collection of a standby stays in the state stopped.
      - alertname: SampoStandbyDiffers
        eval_time: 26m
        exp_alerts:
          - exp_labels: {severity: warning, kind: alias}
            exp_annotations:
              summary: "A standby has a difference from its source: alias."
