# Alert rules for Prometheus. They expect one job for each ensemble, as in prometheus.yaml.
# The annotation `runbook` says what to do. `meerkat --help` says where its pages are installed.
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
          runbook: >-
            Run meerkat status. If the member serves, the fault is in the network or the
            certificates of Prometheus. Otherwise read journalctl -u meerkat on the member, and
            start it. If its disk or machine is lost, see docs/guides/recovery.md#replace-a-disk

      # Neither a change of the state nor a restart of the member resets the timer.
      - alert: MeerkatNotServing
        expr: |
          group without (state) (max_over_time(meerkat_state[3m]))
          unless ignoring (state) meerkat_state{state=~"standalone|leader|follower|observer"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not get to serve clients. Its log has the reason."
          runbook: >-
            If meerkat status shows that the member is copying data, let it finish. Otherwise its
            log says what it waits for, and what to do.

      - alert: MeerkatNoLeader
        expr: |
          group by (job) (meerkat_state or max_over_time(meerkat_build_info[1d]) or up{job=~"meerkat.*"})
          unless on (job) (meerkat_state{state=~"standalone|leader|follower|observer"} or leader_uptime)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} accepts no writes, or cannot be scraped. Check that its members run, and run meerkat status."
          runbook: >-
            Applications are probably down. Run meerkat status, on a member if your own machine gets
            no answer. If you have removed the ensemble or renamed its job, silence this alert for a
            day. Otherwise follow docs/guides/monitoring.md#there-is-no-leader

      # For members that were never found, or have been gone for longer than MeerkatNoLeader remembers.
      - alert: MeerkatNoMetrics
        expr: absent_over_time(meerkat_build_info[1d])
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus has no metrics of any member. Check its targets, and that the members run."
          runbook: >-
            The other alerts cannot fire. If meerkat status shows that the members serve, correct
            the scrape configuration. See docs/guides/monitoring.md#collect-metrics

      - alert: MeerkatNoSpareVoter
        expr: synced_followers - synced_non_voting_followers <= floor(quorum_size / 2) and quorum_size > 2
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.job }} loses its quorum if one more voter fails. Bring the others back."
          runbook: >-
            Restart nothing that runs. meerkat status names the missing voters. Start them, or
            replace them as in docs/guides/recovery.md#replace-a-machine

      - alert: MeerkatFrequentElections
        expr: increase(election_time_count[15m]) > 3
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} keeps losing its leader. Its log has the reason."
          runbook: >-
            Search the member's log for "is looking for a leader", which has the reason and the
            remedy. During a round of restarts, do nothing.

      - alert: MeerkatSlowMember
        expr: rate(ack_latency_sum[5m]) / rate(ack_latency_count[5m]) > 100
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "server.{{ $labels.key }} takes over 100 ms to acknowledge. meerkat status names the cause."
          runbook: >-
            meerkat status says whether the member's load, network or disk is the cause. See
            docs/guides/monitoring.md#requests-are-slow

      - alert: MeerkatStuckMember
        expr: meerkat_ack_stuck_seconds > 30
        labels: { severity: critical }
        annotations:
          summary: "server.{{ $labels.member }} acknowledges no writes. Check its disk and its network."
          runbook: >-
            The follower is connected, but has acknowledged no write for 30 seconds. Repair its disk
            or its network to the leader, or stop it if the others are a quorum.

      - alert: MeerkatDiskHangs
        expr: meerkat_sync_overdue_seconds > 10
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} waits for a sync, and logs no writes. Check its disk."
          runbook: >-
            The others continue if they are a quorum. Read the kernel's log on that machine, and
            check the volume. A restart does not help. Repair the disk, or replace it as in
            docs/guides/recovery.md#replace-a-disk

      - alert: MeerkatSlowDisk
        expr: fsynctime{quantile="0.99"} > 100
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} takes over 100 ms to sync its log. Give dataLogDir a disk of its own."
          runbook: >-
            One sync in a hundred is this slow, which delays writes. Look for other programs that
            use the disk, and for the volume's limit of operations. Move those programs, or give the
            member a faster disk as in docs/guides/recovery.md#replace-a-disk

      - alert: MeerkatStalls
        expr: rate(meerkat_stall_seconds_sum[5m]) > 0.05
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is stalled for over 5 % of the time. Check processor limits and swapping."
          runbook: >-
            Give the member more processor time or memory. If meerkat top shows a busy client, limit
            it as in docs/guides/monitoring.md#a-client-takes-too-much

      - alert: MeerkatBlocked
        expr: meerkat_sample_age_seconds > 30 unless on (job, instance) meerkat_state{state="recovering"}
        labels: { severity: critical }
        annotations:
          summary: "The main thread of {{ $labels.instance }} does not run. Check its disk, then restart it."
          runbook: >-
            The member serves no client, usually because its disk hangs. Repair the disk, and run
            systemctl restart meerkat. If the disk is fine, report the fault with the log.

      - alert: MeerkatSessionsExpire
        expr: increase(stale_sessions_expired[5m]) > 10 + global_sessions / 10
        labels: { severity: warning }
        annotations:
          summary: "Many sessions of {{ $labels.job }} expire. meerkat sessions --ended shows why."
          runbook: >-
            Their clients have lost their locks. Check whether the sessions are of one application,
            or of one member. See docs/guides/monitoring.md#a-session-has-ended

      - alert: MeerkatDiskAlmostFull
        expr: meerkat_disk_free_bytes / meerkat_disk_size_bytes < 0.1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.directory }} on {{ $labels.instance }} is almost full. Set autopurge.purgeInterval."
          runbook: >-
            A member exits when its disk is full. Run du -sh /var/lib/meerkat/data/*, or look at the
            dataDir and dataLogDir of zoo.cfg. Enlarge the disk, or add autopurge.purgeInterval. You
            can delete old files in audit, and directories named version-2.* that you no longer
            need. Delete nothing in version-2 itself.

      - alert: MeerkatDescriptorsAlmostUsed
        expr: open_file_descriptor_count / process_max_fds > 0.7
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} will soon refuse clients. Raise its limit of open files."
          runbook: >-
            Look for a client that leaks connections with meerkat sessions --by address --sort
            sessions, and repair or block it. Otherwise raise LimitNOFILE with systemctl edit
            meerkat, and restart the member.

      - alert: MeerkatMemoryAlmostFull
        expr: >-
          meerkat_data_bytes / meerkat_data_quota_bytes > 0.7 or meerkat_acl_bytes / meerkat_acl_quota_bytes > 0.7
          or meerkat_memory_used_bytes / meerkat_memory_limit_bytes > 0.9 or meerkat_heap_used_bytes / meerkat_heap_limit_bytes > 0.9
        labels: { severity: critical }
        annotations:
          summary: "The memory of {{ $labels.instance }} or its memory quota is almost full. See meerkat status."
          runbook: >-
            Either the data has reached 70 % of the memory quota, at whose end writes that add data
            are refused, or 90 % of the member's memory is in use, and the kernel may kill it. Stop
            the client that leaks, and delete its znodes. Otherwise give the members more memory,
            one at a time. If the alert stays after a large deletion, restart that member. See
            docs/guides/monitoring.md#a-client-takes-too-much

      - alert: MeerkatChildListAlmostTooLong
        expr: max by (job) (meerkat_largest_unaccepted_child_list_bytes / meerkat_max_buffer_bytes) > 0.7
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A child list of {{ $labels.job }} will soon be too long for clients. meerkat status names it."
          runbook: >-
            Often the znode is a queue that no client empties. Delete children, or raise
            jute.maxbuffer in the clients and on the members. If the size is intended, accept it
            with meerkat shell setquota -n <limit> <path>.

      - alert: MeerkatEpochAlmostOver
        expr: min by (job) (meerkat_epoch_transactions_left / meerkat_epoch_transactions_max) < 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.job }} will soon have an election. Move the leader at a quiet time."
          runbook: >-
            The leader has used 90 % of its four billion transaction numbers, which is normal for a
            busy ensemble. When they run out, there is an election. See
            docs/guides/maintenance.md#move-the-leader

      - alert: MeerkatDigestMismatch
        expr: digest_mismatches_count > 0
        labels: { severity: critical }
        annotations:
          summary: "The tree of {{ $labels.instance }} differs from the leader's. Compare the members with meerkat doctor."
          runbook: >-
            The member's clients may have read wrong values. It has then taken a snapshot by itself.
            Run meerkat doctor, check that machine's memory and disk, keep the files that the member
            has set aside, and report the fault. See
            docs/guides/monitoring.md#a-member-has-another-tree

      - alert: MeerkatCertificateExpires
        expr: meerkat_certificate_expires_seconds < 7 * 86400
        labels: { severity: warning }
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires within a week. Replace it."
          runbook: >-
            Clients and members cannot connect to it afterwards. meerkat status names the
            certificate, and also those of connected users, which this alert does not cover. Follow
            docs/guides/maintenance.md#renew-certificates and, if an authority expires,
            docs/guides/maintenance.md#replace-the-authorities

      # Only members with a continuous backup have these metrics. One archiver that works is enough.
      - alert: MeerkatBackupTooOld
        expr: max by (job) (max_over_time(meerkat_backup_current[3m])) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The backup of {{ $labels.job }} lacks the last writes. meerkat doctor on a member names the reason."
          runbook: >-
            meerkat status has the reason, such as a missing mount or expired credentials. Repair
            the access to the store, and the backup catches up by itself. If the reason is "behind
            the backup" or "another history", first read
            docs/guides/recovery.md#the-ensemble-has-started-empty

      - alert: MeerkatArchiverDown
        expr: meerkat_backup_archiver_up == 0 and on (job) meerkat_backup_current == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot take over the backup. meerkat doctor there names the reason."
          runbook: >-
            The backup is current, but this member could not continue it if the others failed. Give
            it the same mount, backup.env and encryption key as the others.

      # A member whose archiver has stopped does not learn of later restore tests.
      - alert: MeerkatDrillFailed
        expr: max by (job) (meerkat_backup_drill_failed and meerkat_backup_archiver_up == 1) == 1
        labels: { severity: critical }
        annotations:
          summary: "The backup of {{ $labels.job }} has failed its restore test. meerkat doctor on a member names the reason."
          runbook: >-
            The backup may be unusable, and old backups are no longer removed. meerkat status has
            the reason. If memory was short, run meerkat backup drill on a larger machine. For a
            damaged object or a gap, see docs/guides/backup.md#gaps-and-timelines

      - alert: MeerkatDrillOverdue
        expr: min by (job) (meerkat_backup_drill_overdue) == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The backup of {{ $labels.job }} has had no restore test in time. Read the members' logs, or run meerkat backup drill."
          runbook: >-
            Check whether backup.drillInterval is never. Run a restore test now, as in
            docs/guides/backup.md#check-the-backup
