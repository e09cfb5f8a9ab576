/** Tells a file system that cannot sync directories from a directory sync that has failed. */

/**
 * Windows returns EPERM, and some network and shared-folder file systems return the others. They record name changes in
 * their own journal, or on their server. Kafka also skips the sync on Windows.
 */
const UNSUPPORTED = ['EPERM', 'EINVAL', 'ENOTSUP', 'ENOSYS']

/** These devices have synced a directory, so every error on them is a failure. */
const capableDevices = new Set<number>()

/** `error` is the result of syncing a directory on `device`, or null for success. Throws it if it is a failure. */
export function checkDirectorySync(device: number, error: unknown): void {
  if (error === null) capableDevices.add(device)
  else if (capableDevices.has(device) || !UNSUPPORTED.includes((error as NodeJS.ErrnoException).code ?? '')) throw error
}
