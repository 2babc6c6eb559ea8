# For promtool test rules: each alert fires for the job "bad", and not for the job "good".
rule_files: [../../../../deploy/monitoring/alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="bad"}', values: '1 0x30'}
      - {series: 'up{job="good"}', values: '1x30'}
      - {series: 'meerkat_build_info{job="bad"}', values: '1'}
      - {series: 'meerkat_build_info{job="good"}', values: '1x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatMemberDown",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  # A member has never answered. The job "good" is that of another program.
  - interval: 1m
    input_series:
      - {series: 'up{job="bad",instance="a"}', values: '0x30'}
      - {series: 'meerkat_build_info{job="bad",instance="b"}', values: '1x30'}
      - {series: 'up{job="meerkat-bad"}', values: '0x30'}
      - {series: 'up{job="good"}', values: '0x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatMemberDown",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}, {labels: '{job="meerkat-bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'meerkat_state{job="bad",state="looking"}', values: '1x30'}
      - {series: 'meerkat_state{job="good",state="looking"}', values: '1x2 stale'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatNotServing",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  # A member alternates between two states. The good one gets to serve.
  - interval: 1m
    input_series:
      - {series: 'meerkat_state{job="bad",state="looking"}', values: '1 stale _ 1 stale _ 1 stale _ 1 stale _ 1 stale _ 1 stale _ 1 stale _'}
      - {series: 'meerkat_state{job="bad",state="synchronising"}', values: 'stale 1 1 stale 1 1 stale 1 1 stale 1 1 stale 1 1 stale 1 1 stale 1 1'}
      - {series: 'meerkat_state{job="good",state="looking"}', values: '1x14 stale'}
      - {series: 'meerkat_state{job="good",state="follower"}', values: '_x15 1x15'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatNotServing",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  # A member restarts again and again while it loads its data.
  - interval: 1m
    input_series:
      - {series: 'meerkat_state{job="bad",state="recovering"}', values: '1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatNotServing",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'meerkat_state{job="bad",state="looking"}', values: '1x30'}
      - {series: 'meerkat_state{job="good",state="looking"}', values: '1x30'}
      - {series: 'leader_uptime{job="bad"}', values: '1 stale'}
      - {series: 'leader_uptime{job="good"}', values: '1x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatNoLeader",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  # All members are down.
  - interval: 1m
    input_series:
      - {series: 'up{job="bad"}', values: '1x5 0x25'}
      - {series: 'meerkat_build_info{job="bad"}', values: '1x5 stale'}
      - {series: 'meerkat_state{job="bad",state="leader"}', values: '1x5 stale'}
      - {series: 'up{job="good"}', values: '1x30'}
      - {series: 'meerkat_build_info{job="good"}', values: '1x30'}
      - {series: 'meerkat_state{job="good",state="standalone"}', values: '1x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatNoLeader",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  # All targets are gone.
  - interval: 1m
    input_series:
      - {series: 'up{job="bad"}', values: '1x5 stale'}
      - {series: 'meerkat_build_info{job="bad"}', values: '1x5 stale'}
      - {series: 'meerkat_state{job="bad",state="leader"}', values: '1x5 stale'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatNoLeader",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  # No member has ever answered. The job "good" is that of another program.
  - interval: 1m
    input_series:
      - {series: 'up{job="meerkat-bad"}', values: '0x30'}
      - {series: 'up{job="good"}', values: '0x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatNoLeader",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="meerkat-bad"}', value: 1}]
  # The only ensemble has been gone for over a day.
  - interval: 1m
    input_series:
      - {series: 'meerkat_build_info{job="bad"}', values: '1 stale'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatNoMetrics",alertstate="firing"})
        eval_time: 25h
        exp_samples: [{labels: '{}', value: 1}]
  # It has metrics.
  - interval: 1m
    input_series:
      - {series: 'meerkat_build_info{job="good"}', values: '1x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatNoMetrics",alertstate="firing"})
        eval_time: 20m
        exp_samples: []
  - interval: 1m
    input_series:
      - {series: 'synced_followers{job="bad"}', values: '1x30'}
      - {series: 'synced_followers{job="good"}', values: '2x30'}
      - {series: 'synced_non_voting_followers{job="bad"}', values: '0x30'}
      - {series: 'synced_non_voting_followers{job="good"}', values: '0x30'}
      - {series: 'quorum_size{job="bad"}', values: '3x30'}
      - {series: 'quorum_size{job="good"}', values: '3x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatNoSpareVoter",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'election_time_count{job="bad"}', values: '1+1x30'}
      - {series: 'election_time_count{job="good"}', values: '1x10 2x20'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatFrequentElections",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'ack_latency_sum{job="bad"}', values: '0+2000x30'}
      - {series: 'ack_latency_sum{job="good"}', values: '0+20x30'}
      - {series: 'ack_latency_count{job="bad"}', values: '0+10x30'}
      - {series: 'ack_latency_count{job="good"}', values: '0+10x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatSlowMember",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'meerkat_ack_stuck_seconds{job="bad"}', values: '0+60x30'}
      - {series: 'meerkat_ack_stuck_seconds{job="good"}', values: '0.01x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatStuckMember",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'meerkat_sync_overdue_seconds{job="bad"}', values: '0+60x30'}
      - {series: 'meerkat_sync_overdue_seconds{job="good"}', values: '6x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatDiskHangs",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'fsynctime{job="bad",quantile="0.99"}', values: '200x30'}
      - {series: 'fsynctime{job="good",quantile="0.99"}', values: '2x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatSlowDisk",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'meerkat_stall_seconds_sum{job="bad"}', values: '0+6x30'}
      - {series: 'meerkat_stall_seconds_sum{job="good"}', values: '0+1x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatStalls",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'meerkat_sample_age_seconds{job="bad"}', values: '60x30'}
      - {series: 'meerkat_sample_age_seconds{job="good"}', values: '60x30'}
      - {series: 'meerkat_state{job="bad",state="recovering"}', values: '1 stale'}
      - {series: 'meerkat_state{job="good",state="recovering"}', values: '1x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatBlocked",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'stale_sessions_expired{job="bad"}', values: '0+10x30'}
      - {series: 'stale_sessions_expired{job="good"}', values: '0+1x30'}
      - {series: 'global_sessions{job="bad"}', values: '100x30'}
      - {series: 'global_sessions{job="good"}', values: '100x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatSessionsExpire",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'meerkat_disk_free_bytes{job="bad"}', values: '5x30'}
      - {series: 'meerkat_disk_free_bytes{job="good"}', values: '50x30'}
      - {series: 'meerkat_disk_size_bytes{job="bad"}', values: '100x30'}
      - {series: 'meerkat_disk_size_bytes{job="good"}', values: '100x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatDiskAlmostFull",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'open_file_descriptor_count{job="bad"}', values: '95x30'}
      - {series: 'open_file_descriptor_count{job="good"}', values: '50x30'}
      - {series: 'process_max_fds{job="bad"}', values: '100x30'}
      - {series: 'process_max_fds{job="good"}', values: '100x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatDescriptorsAlmostUsed",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'meerkat_memory_used_bytes{job="bad"}', values: '91x30'}
      - {series: 'meerkat_memory_used_bytes{job="good"}', values: '89x30'}
      - {series: 'meerkat_memory_limit_bytes{job="bad"}', values: '100x30'}
      - {series: 'meerkat_memory_limit_bytes{job="good"}', values: '100x30'}
      - {series: 'meerkat_heap_used_bytes{job="heap"}', values: '91x30'}
      - {series: 'meerkat_heap_used_bytes{job="good"}', values: '89x30'}
      - {series: 'meerkat_heap_limit_bytes{job="heap"}', values: '100x30'}
      - {series: 'meerkat_heap_limit_bytes{job="good"}', values: '100x30'}
      - {series: 'meerkat_data_bytes{job="data"}', values: '71x30'}
      - {series: 'meerkat_data_bytes{job="good"}', values: '69x30'}
      - {series: 'meerkat_data_quota_bytes{job="data"}', values: '100x30'}
      - {series: 'meerkat_data_quota_bytes{job="good"}', values: '100x30'}
      - {series: 'meerkat_acl_bytes{job="acl"}', values: '71x30'}
      - {series: 'meerkat_acl_bytes{job="good"}', values: '69x30'}
      - {series: 'meerkat_acl_quota_bytes{job="acl"}', values: '100x30'}
      - {series: 'meerkat_acl_quota_bytes{job="good"}', values: '100x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatMemoryAlmostFull",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}, {labels: '{job="heap"}', value: 1}, {labels: '{job="data"}', value: 1}, {labels: '{job="acl"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'meerkat_largest_unaccepted_child_list_bytes{job="bad"}', values: '80x30'}
      - {series: 'meerkat_largest_unaccepted_child_list_bytes{job="good"}', values: '50x30'}
      - {series: 'meerkat_largest_child_list_bytes{job="good"}', values: '80x30'}
      - {series: 'meerkat_max_buffer_bytes{job="bad"}', values: '100x30'}
      - {series: 'meerkat_max_buffer_bytes{job="good"}', values: '100x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatChildListAlmostTooLong",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'meerkat_epoch_transactions_left{job="bad"}', values: '5x30'}
      - {series: 'meerkat_epoch_transactions_left{job="good"}', values: '50x30'}
      - {series: 'meerkat_epoch_transactions_max{job="bad"}', values: '100x30'}
      - {series: 'meerkat_epoch_transactions_max{job="good"}', values: '100x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatEpochAlmostOver",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'digest_mismatches_count{job="bad"}', values: '1x30'}
      - {series: 'digest_mismatches_count{job="good"}', values: '0x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatDigestMismatch",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'meerkat_certificate_expires_seconds{job="bad"}', values: '86400x30'}
      - {series: 'meerkat_certificate_expires_seconds{job="good"}', values: '8640000x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatCertificateExpires",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'meerkat_backup_current{job="bad",instance="a"}', values: '1x5 0x25'}
      - {series: 'meerkat_backup_current{job="bad",instance="b"}', values: '0x30'}
      - {series: 'meerkat_backup_current{job="good",instance="a"}', values: '0x30'}
      - {series: 'meerkat_backup_current{job="good",instance="b"}', values: '1x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatBackupTooOld",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'meerkat_backup_archiver_up{job="bad",instance="a"}', values: '0x30'}
      - {series: 'meerkat_backup_current{job="bad",instance="b"}', values: '1x30'}
      - {series: 'meerkat_backup_archiver_up{job="good",instance="a"}', values: '1x17 0x12'}
      - {series: 'meerkat_backup_current{job="good",instance="a"}', values: '1x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatArchiverDown",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'meerkat_backup_drill_failed{job="bad",instance="a"}', values: '1x30'}
      - {series: 'meerkat_backup_archiver_up{job="bad",instance="a"}', values: '1x30'}
      - {series: 'meerkat_backup_drill_failed{job="good",instance="a"}', values: '1x30'}
      - {series: 'meerkat_backup_archiver_up{job="good",instance="a"}', values: '0x30'}
      - {series: 'meerkat_backup_drill_failed{job="good",instance="b"}', values: '0x30'}
      - {series: 'meerkat_backup_archiver_up{job="good",instance="b"}', values: '1x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatDrillFailed",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'meerkat_backup_drill_overdue{job="bad",instance="a"}', values: '1x30'}
      - {series: 'meerkat_backup_drill_overdue{job="good",instance="a"}', values: '1x30'}
      - {series: 'meerkat_backup_drill_overdue{job="good",instance="b"}', values: '0x30'}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="MeerkatDrillOverdue",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{job="bad"}', value: 1}]
