/** The group types that a cluster supports. An external cluster may be older or have them disabled. */
import { ErrorCode } from '@kavka/protocol'
import type { ClusterClient } from '../../support/client/cluster-client.ts'

export interface ServedGroups {
  readonly share: boolean
  readonly streams: boolean
}

const descriptions = { share: ['ShareGroupDescribe', 1], streams: ['StreamsGroupDescribe', 0] } as const

export async function servedGroups(client: ClusterClient): Promise<ServedGroups> {
  return { share: await isServed(client, 'share'), streams: await isServed(client, 'streams') }
}

/** A broker that does not support the API closes the connection. */
async function isServed(client: ClusterClient, kind: keyof typeof descriptions): Promise<boolean> {
  const [name, version] = descriptions[kind]
  const connection = await client.anyConnection()
  const groups = await connection.requestInVersion(name, version, { groupIds: ['served'] }).then(
    (answer) => answer.groups,
    () => [],
  )
  return groups.some(({ errorCode }) => errorCode !== ErrorCode.UNSUPPORTED_VERSION)
}
