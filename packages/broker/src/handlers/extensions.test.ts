import type { BrokerChannel } from '@kavka/coordinator'
import { ApiKey, apis, Reader, Writer } from '@kavka/protocol'
import type { MessageCodec, NodeId, Uuid } from '@kavka/protocol'
import type { ReplicaBatches } from '@kavka/storage'
import { contextOfNode } from '../controller-gateway/controller-gateway.ts'
import { requestReplicaBatches } from '../inter-broker/replica-batches-call.ts'
import { mayAll } from '../security/permission.ts'
import { brokerExtensionHandlers } from './extensions.ts'
import type { BrokerServices } from './services.ts'

function overTheWire(codec: MessageCodec<unknown>, message: unknown): unknown {
  const writer = new Writer()
  codec.encode(writer, message as never, 0)
  return codec.decode(new Reader(writer.toBuffer()), 0)
}

test.each<ReplicaBatches>([
  { kind: 'batches', records: Buffer.from('batch') },
  { kind: 'none' },
  { kind: 'none', nextOffset: 0 },
  { kind: 'unknown' },
])('ReadReplicaBatches carries the result %j to the leader', async (result) => {
  const { requestCodec, responseCodec } = apis.get(ApiKey.ReadReplicaBatches)!
  const handler = brokerExtensionHandlers.find(({ apiKey }) => apiKey === ApiKey.ReadReplicaBatches)!
  const topicId = 'AAAAAAAAAAAAAAAAAAAAZA' as Uuid
  const missing = { topicId, partition: 1, firstOffset: 5, endOffset: 9, leaderEpochs: [2, 3] }
  const readReplicaBatches = async (request: unknown): Promise<ReplicaBatches> => {
    expect(request).toEqual(missing)
    return result
  }
  const request = async (_nodeId: NodeId, _api: string, body: unknown): Promise<unknown> => {
    const services = { readReplicaBatches } as unknown as BrokerServices
    const answer = await handler.handle(overTheWire(requestCodec, body), contextOfNode('PLAINTEXT'), services, mayAll)
    return answer.kind === 'response' ? overTheWire(responseCodec, answer.body) : null
  }
  expect(await requestReplicaBatches({ request } as BrokerChannel, 2 as NodeId, missing)).toEqual(result)
})
