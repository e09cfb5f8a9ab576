/** Data that is deleted on exit needs no fsync. `temporary` is that directory, or null if the user has named one. */
export function withoutSyncIfTemporary(
  properties: ReadonlyMap<string, string>,
  temporary: string | null,
): ReadonlyMap<string, string> {
  if (properties.get('log.dirs') !== temporary) return properties
  return new Map([['log.flush.interval.messages', '9223372036854775807'], ...properties])
}
