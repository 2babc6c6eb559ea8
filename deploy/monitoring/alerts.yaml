# Alert rules for Prometheus. They expect one job for each ensemble, as in prometheus.yaml.
# Each runbook is a page of the manual: `meerkat --help` says where that is installed.
#
# A member that is down or gone has no series. So a job counts as an ensemble for a day after its
# last metrics, and always if it has targets and its name begins with "meerkat".
groups:
  - name: meerkat
    rules:
      - alert: MeerkatMemberDown
        expr: up == 0 and on (job) (max_over_time(meerkat_build_info[1d]) or up{job=~"meerkat.*"})
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped. Check whether it runs."
          runbook: docs/guides/alerts.md#meerkatmemberdown

      # Neither a change of the state nor a restart of the member resets the timer.
      - alert: MeerkatNotServing
        expr: |
          group without (state) (max_over_time(meerkat_state[3m]))
          unless ignoring (state) meerkat_state{state=~"standalone|leader|follower|observer"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not get to serve clients. Its log has the reason."
          runbook: docs/guides/alerts.md#meerkatnotserving

      - alert: MeerkatNoLeader
        expr: |
          group by (job) (meerkat_state or max_over_time(meerkat_build_info[1d]) or up{job=~"meerkat.*"})
          unless on (job) (meerkat_state{state=~"standalone|leader|follower|observer"} or leader_uptime)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} accepts no writes, or cannot be scraped. Check that its members run, and run meerkat status."
          runbook: docs/guides/alerts.md#meerkatnoleader

      # For members that were never found, or have been gone for longer than MeerkatNoLeader remembers.
      - alert: MeerkatNoMetrics
        expr: absent_over_time(meerkat_build_info[1d])
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus has no metrics of any member. Check its targets, and that the members run."
          runbook: docs/guides/alerts.md#meerkatnometrics

      - alert: MeerkatNoSpareVoter
        expr: synced_followers - synced_non_voting_followers <= floor(quorum_size / 2) and quorum_size > 2
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} loses its quorum if one more voter fails. Bring the others back."
          runbook: docs/guides/alerts.md#meerkatnosparevoter

      - alert: MeerkatFrequentElections
        expr: increase(election_time_count[15m]) > 3
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} keeps losing its leader. Its log has the reason."
          runbook: docs/guides/alerts.md#meerkatfrequentelections

      - alert: MeerkatSlowMember
        expr: rate(ack_latency_sum[5m]) / rate(ack_latency_count[5m]) > 100
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "server.{{ $labels.key }} takes over 100 ms to acknowledge. meerkat status names the cause."
          runbook: docs/guides/alerts.md#meerkatslowmember

      - alert: MeerkatStuckMember
        expr: meerkat_ack_stuck_seconds > 30
        labels: { severity: critical }
        annotations:
          summary: "server.{{ $labels.member }} acknowledges no writes. Check its disk and its network."
          runbook: docs/guides/alerts.md#meerkatstuckmember

      - alert: MeerkatDiskHangs
        expr: meerkat_sync_overdue_seconds > 10
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} waits for a sync, and logs no writes. Check its disk."
          runbook: docs/guides/alerts.md#meerkatdiskhangs

      - alert: MeerkatSlowDisk
        expr: fsynctime{quantile="0.99"} > 100
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} takes over 100 ms to sync its log. Give dataLogDir a disk of its own."
          runbook: docs/guides/alerts.md#meerkatslowdisk

      - alert: MeerkatStalls
        expr: rate(meerkat_stall_seconds_sum[5m]) > 0.05
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is stalled for over 5 % of the time. Check processor limits and swapping."
          runbook: docs/guides/alerts.md#meerkatstalls

      - alert: MeerkatBlocked
        expr: meerkat_sample_age_seconds > 30 unless on (job, instance) meerkat_state{state="recovering"}
        labels: { severity: critical }
        annotations:
          summary: "The main thread of {{ $labels.instance }} does not run. Check its disk, then restart it."
          runbook: docs/guides/alerts.md#meerkatblocked

      - alert: MeerkatSessionsExpire
        expr: increase(stale_sessions_expired[5m]) > 10 + global_sessions / 10
        labels: { severity: warning }
        annotations:
          summary: "Many sessions of {{ $labels.job }} expire. meerkat sessions --ended shows why."
          runbook: docs/guides/alerts.md#meerkatsessionsexpire

      - alert: MeerkatDiskAlmostFull
        expr: meerkat_disk_free_bytes / meerkat_disk_size_bytes < 0.1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.directory }} on {{ $labels.instance }} is almost full. Set autopurge.purgeInterval."
          runbook: docs/guides/alerts.md#meerkatdiskalmostfull

      - alert: MeerkatDescriptorsAlmostUsed
        expr: open_file_descriptor_count / process_max_fds > 0.7
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} will soon refuse clients. Raise its limit of open files."
          runbook: docs/guides/alerts.md#meerkatdescriptorsalmostused

      - alert: MeerkatMemoryAlmostFull
        expr: >-
          meerkat_data_bytes / meerkat_data_quota_bytes > 0.7 or meerkat_acl_bytes / meerkat_acl_quota_bytes > 0.7
          or meerkat_memory_used_bytes / meerkat_memory_limit_bytes > 0.9 or meerkat_heap_used_bytes / meerkat_heap_limit_bytes > 0.9
        labels: { severity: critical }
        annotations:
          summary: "The memory of {{ $labels.instance }} or the quota of its data is almost full. See meerkat status."
          runbook: docs/guides/alerts.md#meerkatmemoryalmostfull

      - alert: MeerkatChildListAlmostTooLong
        expr: max by (job) (meerkat_largest_child_list_bytes / meerkat_max_buffer_bytes) > 0.7
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A child list of {{ $labels.job }} will soon be too long for clients. meerkat status names it."
          runbook: docs/guides/alerts.md#meerkatchildlistalmosttoolong

      - alert: MeerkatEpochAlmostOver
        expr: min by (job) (meerkat_epoch_transactions_left / meerkat_epoch_transactions_max) < 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} will soon have an election. Move the leader at a quiet time."
          runbook: docs/guides/alerts.md#meerkatepochalmostover

      - alert: MeerkatDigestMismatch
        expr: digest_mismatches_count > 0
        labels: { severity: critical }
        annotations:
          summary: "The tree of {{ $labels.instance }} differs from the leader's. Compare the members with the word hash."
          runbook: docs/guides/alerts.md#meerkatdigestmismatch

      - alert: MeerkatCertificateExpires
        expr: meerkat_certificate_expires_seconds < 7 * 86400
        labels: { severity: warning }
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires within a week. Replace it."
          runbook: docs/guides/alerts.md#meerkatcertificateexpires

      # Only members with a continuous backup have these metrics. One archiver that works is enough.
      - alert: MeerkatBackupTooOld
        expr: max by (job) (max_over_time(meerkat_backup_current[3m])) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The backup of {{ $labels.job }} lacks the last writes. meerkat doctor on a member names the reason."
          runbook: docs/guides/alerts.md#meerkatbackuptooold

      - alert: MeerkatArchiverDown
        expr: meerkat_backup_archiver_up == 0 and on (job) meerkat_backup_current == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot take over the backup. meerkat doctor there names the reason."
          runbook: docs/guides/alerts.md#meerkatarchiverdown

      # A member whose archiver has stopped does not learn of later restore tests.
      - alert: MeerkatDrillFailed
        expr: max by (job) (meerkat_backup_drill_failed and meerkat_backup_archiver_up == 1) == 1
        labels: { severity: critical }
        annotations:
          summary: "The backup of {{ $labels.job }} has failed its restore test. meerkat doctor on a member names the reason."
          runbook: docs/guides/alerts.md#meerkatdrillfailed

      - alert: MeerkatDrillOverdue
        expr: min by (job) (meerkat_backup_drill_overdue) == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The backup of {{ $labels.job }} has had no restore test in time. Read the members' logs, or run meerkat backup drill."
          runbook: docs/guides/alerts.md#meerkatdrilloverdue
