export default {
  backups: {
    description: 'The available backups, latest first.',
    create: 'Back up now',
    restore: 'Restore',
    restoreNamed: 'Restore {{id}}',
    notConfigured: 'Backups are not configured',
    notConfiguredText:
      'Replication does not protect against deleted or corrupted data. Add a `backup` section to the cluster file and apply it.',
    none: 'No backups yet',
    noneReported: 'No host has reported a backup',
    incomplete:
      'This list shows only the backups that the hosts have reported. For all backups, run `quorate backup list db`.',
    latest: 'Latest: {{kind}}',
    recoverable: 'Point-in-time recovery up to',
    id: 'Backup',
    taken: 'Created',
    size: 'Size',
    verification: 'Verification',
    verified: 'Verified',
    failed: 'Verification failed',
  },
} as const;
