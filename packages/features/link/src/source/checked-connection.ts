/** The address of a single broker can lead to another cluster, for example through a stale DNS entry. */
import { BrokerConnection, NotConnectedError } from '@kavka/client'
import type { LinkPorts } from '../link-ports.ts'

type OpenArguments = Parameters<typeof BrokerConnection.open>

/** The client treats such a broker as unreachable. */
export class ForeignClusterError extends NotConnectedError {}

/** `expectedId` is empty until the link has reached its source once. */
export async function openChecked(
  { scheduler, dial }: LinkPorts,
  expectedId: string,
  address: OpenArguments[0],
  options: OpenArguments[1],
): Promise<BrokerConnection> {
  const connection = await BrokerConnection.open(address, options, scheduler, dial)
  if (expectedId === '') return connection
  try {
    const { clusterId } = await connection.request('Metadata', { topics: [] }, { timeoutMs: options.setupTimeoutMs })
    if (clusterId === expectedId) return connection
    throw new ForeignClusterError(
      address,
      `the broker belongs to cluster ${clusterId}, but the source of the link is cluster ${expectedId}`,
    )
  } catch (error) {
    connection.close()
    throw error
  }
}
