/** The warning of `status` and the doctor about members that Curator does not find. */
export function curatorText(names: readonly string[]): [fault: string, remedy: string] {
  return [
    `Curator does not find ${names.join(', ')}: it takes its servers from the server.N lines, and not all have a client address that it can use`,
    'Complete them: docs/guides/monitoring.md#curator-knows-only-some-members.',
  ];
}
