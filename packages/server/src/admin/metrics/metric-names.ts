/** Whether a metric only grows. ZooKeeper's counters have no suffix that would tell. */
export function isCounter(name: string): boolean {
  return name.endsWith('_total') || name.startsWith('op_count_') || counters.has(name);
}

/** Returns the description of a metric. ZooKeeper describes its metrics by their names. */
export function helpOf(name: string): string {
  return metricDescriptions[name] ?? name;
}

const counters = new Set(
  `bytes_received_count commit_count connection_drop_count connection_rejected
  connection_request_count connection_revalidate_count diff_count digest_mismatches_count
  large_requests_rejected learner_commit_received_count learner_proposal_received_count
  looking_count proposal_count quit_leading_due_to_disloyal_voter request_throttle_wait_count
  response_bytes revalidate_count sessionless_connections_expired snap_count snapshot_error_count
  restore_error_count restore_rate_limited_count snapshot_rate_limited_count
  ttl_node_created_count ttl_node_deleted_count
  stale_requests_dropped stale_sessions_expired sync_processor_request_queued throttled_ops
  tls_handshake_exceeded unrecoverable_error_count unsuccessful_handshake watch_bytes`.split(/\s+/),
);

/** The descriptions of the metrics that ZooKeeper does not have, by their names. */
export const metricDescriptions: Readonly<Record<string, string>> = {
  meerkat_acls: 'Number of distinct ACLs.',
  meerkat_accepts_loss: '1 if acceptLossAutomatically is set; else absent.',
  meerkat_ack_stuck_seconds:
    'Time in which a voter has acknowledged none of its waiting proposals.',
  meerkat_audit_dropped_events_total: 'Events that are missing in the audit log.',
  meerkat_backup_age_seconds: 'Time since the store last had all transactions of this member.',
  meerkat_backup_archiver_up: '1 if the archiver of this member runs and has no problem.',
  meerkat_backup_current: '1 if the backup is at most a minute, or four intervals, old.',
  meerkat_backup_drill_age_seconds: 'Time since the end of the last restore test.',
  meerkat_backup_drill_failed: '1 if the last restore test has failed.',
  meerkat_backup_drill_overdue: '1 if there was no restore test for twice backup.drillInterval.',
  meerkat_backup_starting: '1 while the server is too young to expect a current backup.',
  meerkat_build_info: 'Always 1. The label has the version.',
  meerkat_busy_seconds_total: 'Time in which the main thread was not waiting for input.',
  meerkat_certificate_expires_seconds: 'Time until the first certificate of the server expires.',
  meerkat_disk_free_bytes: 'Free space for a data directory.',
  meerkat_disk_size_bytes: 'Used and free space of the file system of a data directory.',
  meerkat_election_connections_closed_total:
    'Connections that could not be kept through an election, by the reason.',
  meerkat_election_connections_kept_total: 'Connections that were kept through an election.',
  meerkat_epoch_transactions_left: 'Transactions until the end of the epoch forces an election.',
  meerkat_epoch_transactions_max: 'Transactions that an epoch can have.',
  meerkat_watch_replays_total: 'Times that persistent watches got all events that they had missed.',
  meerkat_skipped_watch_replays_total: 'Times that persistent watches were set again without them.',
  meerkat_fair_service_waits_total: 'Times that a busy client had to wait for others.',
  meerkat_heap_limit_bytes: 'Limit of the JavaScript heap of the main thread.',
  meerkat_heap_used_bytes: 'Estimated size of the ACLs and sessions in it.',
  meerkat_io_thread_connections: 'Client connections whose sockets are in I/O threads.',
  meerkat_io_thread_failures_total: 'I/O threads that have failed or stopped responding.',
  meerkat_io_thread_moves_total: 'Moves of plain connections to an I/O thread.',
  meerkat_io_threads: 'Running I/O threads, for TLS and for plain connections.',
  meerkat_largest_child_list_bytes: 'Estimated size of the largest list of 1,000 or more children.',
  meerkat_largest_child_list_znodes: 'Number of children in that list.',
  meerkat_largest_unaccepted_child_list_bytes:
    'Size of the largest such list that no znode quota of its parent accepts.',
  meerkat_learner_lag_transactions: 'Proposals that a follower has not acknowledged.',
  meerkat_learner_ping_seconds: 'Time from a ping of the leader to the answer of a learner.',
  meerkat_longest_stall_seconds: 'The longest stall of the main thread since the start.',
  meerkat_max_buffer_bytes: 'The value of jute.maxbuffer.',
  meerkat_memory_limit_bytes: 'memoryLimit, or the memory of the container, service or machine.',
  meerkat_memory_refused_writes_total: 'Writes that were refused because of the memory quota.',
  meerkat_memory_used_bytes: 'Memory under that limit that the kernel cannot reclaim.',
  meerkat_cores: 'Cores that the server may use: those of the machine, or its CPU limit.',
  meerkat_data_bytes: 'Size of the znodes and ACLs, as the memory quota counts it.',
  meerkat_data_quota_bytes: 'The least memory quota of all members. Above it, writes are refused.',
  meerkat_acl_bytes: 'Size of the distinct ACLs, which are in the heap.',
  meerkat_acl_quota_bytes: 'The least memory quota of all members for that size.',
  meerkat_start_time_seconds: 'Start of the server since 1970. A change ends its restart permit.',
  meerkat_plain_peer_links: 'Connections to other members without TLS.',
  meerkat_quorum_sasl_reload_failed: '1 if changed credentials for members could not be loaded.',
  meerkat_sample_age_seconds: 'Age of these metrics. Grows while the main thread is blocked.',
  meerkat_sasl_reload_failed: '1 if changed credentials for clients could not be loaded.',
  meerkat_sessions_ended_total: 'Sessions that have ended, by their cause.',
  meerkat_stall_seconds: 'Times of 100 ms or more in which the main thread did not react.',
  meerkat_state: 'Always 1. The label has the state of the server.',
  meerkat_sync_overdue_seconds: 'Duration of a sync that is overdue and has not ended; else 0.',
  meerkat_tls_connections: 'Connections of clients with TLS.',
  meerkat_tls_reload_failed: '1 if changed certificates could not be loaded.',
  process_cpu_seconds_total: 'Processor time of all threads.',
  process_max_fds: 'Limit of open files and sockets.',
  process_open_fds: 'Open files and sockets.',
  process_resident_memory_bytes: 'Memory in use.',
  process_start_time_seconds: 'Start of the process since 1970.',
};
