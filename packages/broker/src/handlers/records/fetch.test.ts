import { seededRandom } from '@kavka/kernel'
import { emptyImage } from '@kavka/controller'
import { ApiKey, apis, ErrorCode } from '@kavka/protocol'
import type { FetchRequest } from '@kavka/protocol'
import { FetchSessionCache } from '@kavka/replication'
import { VirtualScheduler } from '@kavka/testkit'
import { JAVA_CLIENT } from '@kavka/network'
import type { RequestContext } from '@kavka/network'
import { mayAll } from '../../security/permission.ts'
import type { BrokerServices } from '../services.ts'
import { fetchHandler } from './fetch.ts'

const topicId = 'AAAAAAAAAAAAAAAAAAAAAw'
const currentLeader = { leaderId: 2, leaderEpoch: 1 }

test.each([
  ['librdkafka', currentLeader],
  [JAVA_CLIENT, undefined],
])('after a leader change, %s receives the leader %j', async (name, expected) => {
  const moved = { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, records: [], currentLeader, divergingEpoch: null }
  const topics = { byId: new Map([[topicId, { name: 'orders', partitions: [{ leader: 2 }] }]]), byName: new Map() }
  const services = {
    config: { fetchMaxBytes: 1 << 20 },
    scheduler: new VirtualScheduler(),
    fetchSessions: new FetchSessionCache({ sessionsMax: 0, evictionMs: 0 }, { random: seededRandom(1) }),
    image: () => ({ ...emptyImage, topics }),
    replicas: { fetch: async () => [moved] },
  } as unknown as BrokerServices
  // Reads of the console are not metered.
  const context = { apiVersion: 17, isFromConsole: true, clientSoftware: { name } } as RequestContext
  const request = {
    ...(apis.get(ApiKey.Fetch)!.requestCodec.defaults() as object),
    topics: [{ topic: '', topicId, partitions: [{ partition: 0, fetchOffset: 0 }] }],
  } as unknown as FetchRequest
  const result = await fetchHandler.handle(request, context, services, mayAll)
  const [partition] = result.kind === 'response' ? result.body.responses![0]!.partitions! : []
  expect([partition?.errorCode, partition?.currentLeader]).toEqual([moved.errorCode, expected])
})
