/**
 * Gives a standby the SCRAM keys of all users. They allow an offline search for weak passwords, so the request needs
 * the permission that can also replace every password, and the audit log shows each response that has keys.
 */
import { hash } from 'node:crypto'
import { auditedRequest, CLUSTER } from '@kavka/broker'
import type { ExtensionHandler } from '@kavka/broker'
import { exportedUser, fingerprintOf } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import { ApiKey } from '@kavka/protocol'

/** A link repeats the request every few seconds. */
const digests = new WeakMap<MetadataImage['scram'], string>()

export const exportUsersHandler: ExtensionHandler<'ExportUsers'> = {
  apiKey: ApiKey.ExportUsers,
  versions: [0, 0],
  access: { needs: () => [['Alter Cluster', CLUSTER]], refused: (errorCode) => ({ errorCode }) },
  handle({ knownDigest }, context, services) {
    const { scram } = services.image()
    const all = () => [...scram.keys()].toSorted().map((name) => exportedUser(scram, name))
    const digest =
      digests.get(scram) ?? hash('sha256', JSON.stringify(all().map((one) => [one.name, fingerprintOf(one)])))
    digests.set(scram, digest)
    if (digest === knownDigest) return { kind: 'response', body: { digest } }
    if (scram.size > 0) services.audit.changed(auditedRequest(context), [`SCRAM keys of ${scram.size} users exported`])
    return { kind: 'response', body: { digest, users: all() } }
  },
}
