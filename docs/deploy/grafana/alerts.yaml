# Prometheus alerting rules. The scrape job must be named throng. The metrics are described in
# https://github.com/thronggrid/throng/blob/main/docs/reference/metrics.md.
groups:
  - name: throng
    rules:
      - alert: ThrongDown
        expr: up{job="throng"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is not responding; check its log and restart it"
      - alert: ThrongStuck
        expr: throng_loops_stuck{job="throng"} > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has a stuck event loop and is not serving some clients; restart it"
      - alert: ThrongNoLeader
        expr: throng_shard_served{job="throng"} == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "shard {{ $labels.shard }} on {{ $labels.instance }} has no working leader"
      - alert: ThrongPeerDown
        expr: throng_peer_up{job="throng"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach node {{ $labels.node }}; check both logs"
      - alert: ThrongLinkBroken
        expr: throng_node_problem{job="throng", check="links"} == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no link to a running node; fix the network or firewall between their peer ports"
      - alert: ThrongClockWrong
        expr: throng_node_problem{job="throng", check="clock"} == 1
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has a clock that disagrees with other nodes; correct the clock"
      - alert: ThrongTimeAhead
        expr: throng_node_problem{job="throng", check="time_ahead"} == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not caught up with a clock that was set back; see throng admin status"
      - alert: ThrongCutOff
        expr: throng_node_problem{job="throng", check="cut_off"} == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is cut off and takes no players; restore its links and its clock"
      - alert: ThrongDiskSlowerThanPeers
        expr: throng_node_problem{job="throng", check="slow_disk"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has a slow disk, which delays writes or restarts; check the disk"
      - alert: ThrongStalling
        expr: throng_node_problem{job="throng", check="stalling"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps stalling; check its machine for swapping and CPU limits"
      - alert: ThrongDamagedReplica
        expr: throng_node_problem{job="throng", check="damage"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has a damaged file that it cannot repair yet; check its disk, and see throng admin status"
      - alert: ThrongNotServing
        expr: throng_node_problem{job="throng", check="serving"} == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is still starting or stopping; its /readyz shows why"
      - alert: ThrongWouldNotRestart
        expr: throng_node_problem{job="throng", check="next_start"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has an invalid configuration, key or certificate; fix it before any restart, as throng admin status describes"
      - alert: ThrongMoveFailing
        expr: throng_node_problem{job="throng", check="reshard"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps failing to move a slot; throng admin status has the cause and the remedy"
      - alert: ThrongPlayersCannotFollow
        expr: >
          sum(increase(throng_session_move_offers_total{job="throng"}[15m]))
          > 20 + 1.25 * sum(increase(throng_session_moves_total{job="throng"}[15m]))
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Many players do not reach the node of their match; check that each public_url leads to its own node"
      - alert: ThrongStoredTimeAhead
        expr: throng_node_problem{job="throng", check="stored_time"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has stored time in the future; check the clock, then run throng admin repair-time"
      - alert: ThrongDatabaseWentBack
        expr: min(throng_database_lost_from_timestamp_seconds{job="throng"} > 0)
        labels: {severity: critical}
        annotations:
          summary: >-
            the database has lost its commits from {{ $value | humanizeTimestamp }} to
            {{ with query "max(throng_database_lost_until_timestamp_seconds)" }}{{ . | first | value | humanizeTimestamp }}{{ end }};
            follow https://github.com/thronggrid/throng/blob/main/docs/operate/database-rollback.md
      - alert: ThrongSecondDatabaseServer
        expr: max(throng_node_problem{job="throng", check="database_server"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "a node reaches a database server that the cluster does not use; throng admin status names both"
      - alert: ThrongDatabaseNotWatched
        expr: max(throng_node_problem{job="throng", check="database_marks"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "a loss of commits would go unnoticed; run throng migrate up, and grant the nodes' role all tables"
      - alert: ThrongNoMetaLeader
        expr: max(throng_cluster_problem{job="throng", check="meta"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "a node finds no leader of the meta group; start or reconnect a majority of the nodes"
      - alert: ThrongReplicasMissing
        expr: max(throng_cluster_problem{job="throng", check="replicas"}) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "a shard has no replica to spare; stop no node, and start or replace the missing one"
      - alert: ThrongReplicaBehind
        expr: max(throng_cluster_problem{job="throng", check="lag"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "a replica is far behind its leader; find it with throng admin shards, and check its node's disk and CPU"
      - alert: ThrongKeysDiffer
        expr: max(throng_cluster_problem{job="throng", check="keys"}) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "some nodes reject a key that others use; throng admin status names the file to copy"
      - alert: ThrongDiskFull
        expr: throng_disk_full{job="throng"} == 1 or throng_disk_low{job="throng"} == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is rejecting writes until disk space is freed"
      - alert: ThrongDiskNearlyFull
        expr: throng_disk_free_bytes{job="throng"} / throng_disk_size_bytes{job="throng"} < 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has less than 15% free disk space"
      - alert: ThrongMemoryFull
        expr: throng_memory_high{job="throng"} == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is rejecting new data and sessions until memory is freed"
      - alert: ThrongSlowWrites
        expr: >-
          histogram_quantile(0.99, sum by (instance, le)
          (rate(throng_command_seconds_bucket{job="throng", step="total"}[5m]))) > 0.25
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "p99 write latency on {{ $labels.instance }} is above 250 ms"
      - alert: ThrongSlowRequests
        expr: rate(throng_requests_slow_total{job="throng"}[5m]) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "requests on {{ $labels.instance }} exceed slow_request; check its log"
      - alert: ThrongSlowDisk
        expr: >-
          histogram_quantile(0.99, sum by (instance, le)
          (rate(throng_log_sync_seconds_bucket{job="throng"}[5m]))) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "p99 fsync latency on {{ $labels.instance }} is above 100 ms"
      - alert: ThrongRefusesCommands
        expr: >-
          sum by (instance) (rate(throng_commands_total{job="throng",
          outcome=~"refused|full|unknown"}[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is rejecting commands; check shard leaders and queues"
      - alert: ThrongRequestsFail
        expr: >-
          sum by (instance) (rate(throng_requests_failed_total{job="throng"}[5m]))
          > 0.05 * sum by (instance) (rate(throng_requests_total{job="throng"}[5m]))
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "over 5% of requests to {{ $labels.instance }} are failing"
      - alert: ThrongPushesLost
        expr: rate(throng_pushes_lost_total{job="throng"}[5m]) > 10
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is dropping pushes because clients cannot keep up"
      - alert: ThrongTurnsAway
        expr: >-
          rate(throng_connections_refused_total{job="throng"}[5m]) > 0
          unless on (instance) max_over_time(throng_node_problem{job="throng", check="cut_off"}[6m]) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is rejecting connections; raise connections_max or add capacity"
      - alert: ThrongFaults
        expr: increase(throng_panics_total{job="throng"}[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} recovered from a panic; its log has the stack trace"
      - alert: ThrongSnapshotsFail
        expr: increase(throng_snapshots_failed_total{job="throng"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "a snapshot of shard {{ $labels.shard }} of {{ $labels.instance }} failed"
      - alert: ThrongRestarts
        expr: changes(throng_start_time_seconds{job="throng"}[30m]) > 2
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} restarted more than twice in 30 minutes"
      - alert: ThrongArchiveFails
        expr: throng_archive_failing{job="throng"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot archive messages, which are accumulating on disk; check its log"
      - alert: ThrongDatabaseDown
        expr: throng_database_down{job="throng"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot reach the database; profile, wallet and storage requests are failing"
      - alert: ThrongCheckpointOld
        expr: throng_checkpoint_age_seconds{job="throng"} > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the last checkpoint is over 15 minutes old; check the log of the meta group's leader"
      - alert: ThrongBackupOld
        expr: throng_backup_age_seconds{job="throng"} > 2 * throng_backup_interval_seconds{job="throng"} + 300
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} finds no recent backup at backup_url; check its log and the log of the meta group's leader"
      - alert: ThrongRetentionPaused
        expr: max(throng_retention_paused{job="throng"}) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "old chat and idle guests are not being removed, after a restore or a jump of the clock; see throng admin retention status"
      - alert: ThrongMessagesWait
        expr: throng_unarchived_age_seconds{job="throng"} > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "chat archiving on {{ $labels.instance }} is over 5 minutes behind; check the database"
      - alert: ThrongEventsDropped
        expr: increase(throng_events_dropped_total{job="throng"}[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is dropping events for its {{ $labels.to }}; check its log"
      - alert: ThrongEventsRejected
        expr: increase(throng_events_rejected_total{job="throng"}[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "the webhook of {{ $labels.instance }} rejects some events: see rejected.jsonl"
      - alert: ThrongEventsWait
        expr: throng_events_age_seconds{job="throng"} > 120
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "event delivery from {{ $labels.instance }} to its {{ $labels.to }} is over 2 minutes behind; check the receiver"
      - alert: ThrongDutiesWait
        expr: throng_duty_age_seconds{job="throng"} > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "outbox delivery between slots on {{ $labels.instance }} is over a minute behind; check its shards"
      - alert: ThrongConnectionsNearlyFull
        expr: throng_connections{job="throng"} / throng_connections_limit{job="throng"} > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is above 90% of its connection limit"
      - alert: ThrongCeilingNear
        expr: max by (ceiling) (throng_ceiling_used_ratio{job="throng"}) > 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "over 80% of the ceiling {{ $labels.ceiling }} is used; see https://github.com/thronggrid/throng/blob/main/docs/operate/memory.md"
      - alert: ThrongShardBusy
        expr: rate(throng_shard_busy_seconds_total{job="throng"}[5m]) > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "shard {{ $labels.shard }} on {{ $labels.instance }} is nearly saturated; run throng admin hot"
      - alert: ThrongMatchmakerBusy
        expr: rate(throng_matchmaker_busy_seconds_total{job="throng"}[5m]) > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the matchmaker on {{ $labels.instance }} is nearly saturated; see https://github.com/thronggrid/throng/blob/main/docs/operate/memory.md"
      - alert: ThrongTooFewShards
        expr: max(throng_nodes_without_shard{job="throng"}) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "some nodes can lead no shard; add shards with throng admin reshard"
      - alert: ThrongLags
        expr: throng_shard_lag_entries{job="throng"} > 1000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "shard {{ $labels.shard }} on {{ $labels.instance }} is behind in applying its log"
      - alert: ThrongCertificateExpires
        expr: >-
          throng_certificate_expiry_timestamp_seconds{job="throng"} - time()
          < clamp_max(throng_certificate_lifetime_seconds{job="throng"} / 4, 14 * 86400)
        labels: {severity: warning}
        annotations:
          summary: "a certificate in {{ $labels.key }} on {{ $labels.instance }} expires soon or has expired; renew it"
      - alert: ThrongSecretNotReloaded
        expr: throng_secrets_stale{job="throng"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot load a key or certificate and uses the old one; its log names the file"
      - alert: ThrongLoginsRejected
        expr: throng_social_rejecting{job="throng"} == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "all {{ $labels.provider }} logins fail on {{ $labels.instance }}; its log has the reason"
      - alert: ThrongGameClosed
        expr: max(throng_game_closed{job="throng"}) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "the game has been closed for an hour; 'throng admin maintenance open' opens it"
      - alert: ThrongClosureOverdue
        expr: max(throng_game_closed_overdue{job="throng"}) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "the game is closed past its announced end; open it, or announce a later end with --until"
      - alert: ThrongPurchasesAreRetried
        expr: increase(throng_iap_notifications_retried_total{job="throng"}[1h]) + increase(throng_iap_notifications_failed_total{job="throng"}[1h]) + increase(throng_iap_acknowledgements_failed_total{job="throng"}[1h]) > 0
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: "notifications or acknowledgements for {{ $labels.store }} keep failing on {{ $labels.instance }}; check its log"
      - alert: ThrongPurchaseAbandoned
        expr: increase(throng_iap_abandoned_total{job="throng"}[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} gave up on acknowledging a purchase to {{ $labels.store }}; its log names the purchase"
      - alert: ThrongScriptsAreStopped
        expr: increase(throng_lua_stopped_total{job="throng"}[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "scripts on {{ $labels.instance }} are being stopped at their limits; check its log"
      - alert: ThrongMatchFailed
        expr: increase(throng_matches_failed_total{job="throng"}[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "a match failed or was lost with its node; check the log of {{ $labels.instance }}"
      - alert: ThrongUnsettled
        expr: max by (kind) (throng_unsettled{job="throng"}) > 0
        labels: {severity: warning}
        annotations:
          summary: "players may not have been paid, because a {{ $labels.kind }} keeps failing; see https://github.com/thronggrid/throng/blob/main/docs/operate/bad-deploy.md#unsettled-work"
