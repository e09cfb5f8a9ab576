/** The form in which a cluster link reads and compares SCRAM users. It has their keys, but no password. */
import type { ExportUsersResponse } from '@kavka/protocol'
import type { ScramCredentials } from './scram-part.ts'

export type ExportedUser = NonNullable<ExportUsersResponse['users']>[number]

/** A user that does not exist has no credentials. */
export function exportedUser(scram: ScramCredentials, name: string): ExportedUser {
  const credentials = Array.from(scram.get(name) ?? [], ([mechanism, credential]) => ({ mechanism, ...credential }))
  return { name, credentials: credentials.toSorted((one, other) => one.mechanism - other.mechanism) }
}

/** Each password has a random salt, so a user has the same fingerprint in two clusters only if it was copied. */
export function fingerprintOf({ credentials }: ExportedUser): string {
  return credentials.map(({ storedKey }) => storedKey.toString('base64')).join()
}
