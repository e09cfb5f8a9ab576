/**
 * Decides a link's changes of SCRAM users. A link owns a user while its ledger has the fingerprint of the user's
 * current credentials. A password that an operator sets here therefore makes the user a local one.
 */
import { ErrorCode } from '@kavka/protocol'
import type { LinkRecord } from '@kavka/protocol'
import type { MetadataImage } from '../image.ts'
import { ledgerOf } from '../link-ledger.ts'
import { ledgerRecord } from '../links-part.ts'
import type { MetadataRecord } from '../records.ts'
import { rejected, updated } from '../runner-updates.ts'
import type { Update } from '../runner-updates.ts'
import { isUsableCredential, tokenRevocations } from '../scram/alter-scram-credentials.ts'
import { exportedUser, fingerprintOf } from '../scram/exported-users.ts'
import type { ExportedUser } from '../scram/exported-users.ts'

/** A user without credentials is deleted. Local users are skipped. */
export function decideCopiedUsers(image: MetadataImage, link: LinkRecord, users: readonly ExportedUser[]): Update {
  const invalid = users.find(({ name, credentials }) => !credentials.every((one) => isUsableCredential(name, one)))
  if (invalid !== undefined)
    return rejected(ErrorCode.UNACCEPTABLE_CREDENTIAL, `The source has an invalid credential for user ${invalid.name}`)
  return updated(users.flatMap((user) => copyRecords(image, link, user)))
}

function copyRecords(image: MetadataImage, { linkId }: LinkRecord, user: ExportedUser): MetadataRecord[] {
  const { name, credentials } = user
  const before = exportedUser(image.scram, name)
  const entryOf = (one: ExportedUser) => ({ kind: 'user', value: { name, fingerprint: fingerprintOf(one) } }) as const
  const exists = before.credentials.length > 0
  if (exists && !ledgerOf(image.links, linkId).has(entryOf(before))) return []
  const removed = before.credentials.filter(({ mechanism }) => !credentials.some((one) => one.mechanism === mechanism))
  return [
    ...(exists ? [ledgerRecord(linkId, entryOf(before), true)] : []),
    ...credentials.map((credential) => ({ ...credential, kind: 'user-scram-credential', name }) as const),
    ...removed.map(({ mechanism }) => ({ kind: 'remove-user-scram-credential', name, mechanism }) as const),
    ...(credentials.length > 0
      ? [ledgerRecord(linkId, entryOf(user), false)]
      : tokenRevocations(image.delegationTokens, `User:${name}`)),
  ]
}
