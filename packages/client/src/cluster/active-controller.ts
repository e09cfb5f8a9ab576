/** Finds the active controller through a controller listener, which has no Metadata API (KIP-919). */
import type { BrokerConnection } from '../connection/broker-connection.ts'
import { throwUnlessNone } from '../errors.ts'
import type { ConnectionPool } from './connection-pool.ts'

const ENDPOINT_CONTROLLER = 2

/** During an election, returns `any`, whose NOT_CONTROLLER response causes a retry. */
export async function connectToActiveController(
  pool: ConnectionPool,
  any: BrokerConnection,
): Promise<BrokerConnection> {
  const cluster = await any.request('DescribeCluster', { endpointType: ENDPOINT_CONTROLLER })
  throwUnlessNone(cluster.errorCode, cluster.errorMessage)
  const active = cluster.brokers.find(({ brokerId }) => brokerId === cluster.controllerId)
  return active === undefined ? any : pool.get({ host: active.host, port: active.port })
}
