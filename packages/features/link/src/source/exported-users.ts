/** Reads the SCRAM keys of a Kavka source. */
import { throwUnlessNone, UnsupportedVersionError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import type { ExportedUser } from '@kavka/controller'
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import type { ExportUsersResponse } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import { readAgreed } from './broker-agreement.ts'
import { isClusterDenial } from './permissions.ts'
import type { Source } from './source.ts'

export interface UserExport extends Pick<ExportUsersResponse, 'digest' | 'formerCopies'> {
  readonly users: readonly ExportedUser[]
}

const ALTER_BIT = 1 << 7
const UNSUPPORTED = 'only a source with Kavka 0.5 or newer can export passwords'
const DENIED = "the link's principal lacks Alter on the source cluster"

export class ExportedUsers {
  /** The source sends and audits the keys only if their digest is another one. */
  #last: UserExport = { digest: '', users: [], formerCopies: [] }
  #wasDenied = false

  /** The error says why the source exports no keys. Rejects after other failures. */
  async read(source: Source): Promise<Result<UserExport, string>> {
    // Each denied request would add a line to the source's audit log.
    if (this.#wasDenied && !(await mayAlterCluster(source.client))) return failure(DENIED)
    const byDigest = new Map<string, UserExport>()
    const agreed = await attempt(() =>
      readAgreed(source, 'users', async (client) => {
        const exported = await this.#request(client)
        byDigest.set(exported.digest, exported)
        return [exported.digest]
      }),
    )
    this.#wasDenied = !agreed.ok && isClusterDenial(agreed.error)
    if (agreed.ok) return success(byDigest.get(agreed.value![0]!)!)
    if (agreed.error instanceof UnsupportedVersionError) return failure(UNSUPPORTED)
    if (this.#wasDenied) return failure(DENIED)
    throw agreed.error
  }

  async #request(client: KafkaClient): Promise<UserExport> {
    const known = this.#last
    const { errorCode, digest, users, formerCopies } = await client.toAnyBroker('ExportUsers', {
      knownDigest: known.digest,
    })
    throwUnlessNone(errorCode, null)
    return (this.#last = users === null ? known : { digest, users, formerCopies })
  }
}

async function mayAlterCluster(client: KafkaClient): Promise<boolean> {
  const described = await client.toAnyBroker('DescribeCluster', { includeClusterAuthorizedOperations: true })
  return (described.clusterAuthorizedOperations & ALTER_BIT) !== 0
}
