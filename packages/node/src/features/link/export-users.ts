/**
 * Gives a standby the SCRAM keys of all users. They allow an offline search for weak passwords, so the request needs
 * the permission that can also replace every password, and the audit log shows each response that has keys.
 */
import { hash } from 'node:crypto'
import { auditedRequest, CLUSTER } from '@kavka/broker'
import type { ExtensionHandler } from '@kavka/broker'
import { exportedUser, fingerprintOf, ledgerOf } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import { ApiKey } from '@kavka/protocol'

/** A link repeats the request every few seconds. */
const digests = new WeakMap<MetadataImage['scram'], string>()

export const exportUsersHandler: ExtensionHandler<'ExportUsers'> = {
  apiKey: ApiKey.ExportUsers,
  versions: [0, 0],
  access: { needs: () => [['Alter Cluster', CLUSTER]], refused: (errorCode) => ({ errorCode }) },
  handle({ knownDigest }, context, services) {
    const image = services.image()
    const { scram } = image
    const all = () => [...scram.keys()].toSorted().map((name) => exportedUser(scram, name))
    const ofUsers = digests.getOrInsertComputed(scram, () =>
      hash('sha256', JSON.stringify(all().map((one) => [one.name, fingerprintOf(one)]))),
    )
    const formerCopies = formerCopiesIn(image)
    const digest = hash('sha256', [ofUsers, ...formerCopies.map((one) => JSON.stringify(one)).toSorted()].join())
    if (digest === knownDigest) return { kind: 'response', body: { digest } }
    if (scram.size > 0) services.audit.changed(auditedRequest(context), [`SCRAM keys of ${scram.size} users exported`])
    return { kind: 'response', body: { digest, users: all(), formerCopies } }
  },
}

/** After a cutover, the former source still has these credentials. Its reversed link must replace or delete them. */
function formerCopiesIn({ links, scram }: MetadataImage) {
  return [...links.byId.values()]
    .flatMap(({ linkId }) => ledgerOf(links, linkId).values('user'))
    .filter(({ name, fingerprint }) => fingerprint !== '' && fingerprint !== fingerprintOf(exportedUser(scram, name)))
}
