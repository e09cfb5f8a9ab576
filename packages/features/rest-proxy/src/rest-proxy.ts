/** Assembles the REST Proxy as an HTTP service. */
import { PrincipalClients } from '@kavka/http'
import type { HttpService } from '@kavka/http'
import { consumerRoutes } from './consumers/consumer-routes.ts'
import type { DeliveryCall, InstanceCall } from './consumers/instance-calls.ts'
import { InstanceHost } from './consumers/instance-host.ts'
import { InstanceRouter } from './consumers/instance-router.ts'
import { InstanceStore } from './consumers/instance-store.ts'
import { eventRoute, reconnectionAnswer } from './events/event-route.ts'
import { partitionRoute } from './events/partition-route.ts'
import { Jobs } from './jobs/job-routes.ts'
import type { AcknowledgeCall } from './jobs/job-routes.ts'
import { metadataRoutes } from './metadata-routes.ts'
import { produceV2Routes } from './produce/produce-v2.ts'
import { produceV3Route } from './produce/produce-v3.ts'
import { ProducerPool } from './produce/producer-pool.ts'
import { ConsumerSlots } from './requests/consumer-slots.ts'
import { replyToPeer } from './requests/peer-messages.ts'
import type { PeerReply } from './requests/peer-messages.ts'
import { ProxyMetrics } from './requests/proxy-metrics.ts'
import type { ProxyNode, ProxyOptions } from './requests/proxy-node.ts'
import { JSON_TYPE, jsonAnswer, V2_TYPE } from './requests/request-fields.ts'
import { errorBodyOf, RestCode, RestError } from './requests/rest-error.ts'

type PeerCall = InstanceCall | DeliveryCall | AcknowledgeCall

export function createRestProxy(options: ProxyOptions, node: ProxyNode): HttpService {
  const counts = new ProxyMetrics(node.metrics)
  const clients = new PrincipalClients(node, 'kavka-rest-proxy')
  const store = new InstanceStore(node)
  const deps = { ...node, options, counts, clients, store, slots: new ConsumerSlots({ options, counts }) }
  const producers = new ProducerPool(deps)
  const host = new InstanceHost(deps)
  const jobs = new Jobs(deps)

  const answerPeer = async (call: PeerCall, signal: AbortSignal): Promise<PeerReply> => {
    switch (call.kind) {
      case 'instance':
        await store.catchUp()
        return host.run(call, signal)
      case 'delivery':
        host.settle(call)
        return {}
      case 'acknowledge':
        return { body: JSON.stringify(await jobs.acknowledgeHere(call)) }
      default:
        throw new RestError(RestCode.UNAVAILABLE, `Node ${options.nodeId} runs an earlier version; upgrade it`)
    }
  }

  return {
    routes: [
      ...metadataRoutes(options),
      ...produceV2Routes(deps, producers),
      produceV3Route(deps, producers),
      ...consumerRoutes(deps, new InstanceRouter(host, deps)),
      partitionRoute(deps),
      eventRoute(deps),
      ...jobs.routes,
    ],
    errorAnswer: (error, request) => {
      const { status, message } = error
      if (request.url.startsWith('/v3/')) return jsonAnswer({ error_code: status, message }, JSON_TYPE, status)
      return reconnectionAnswer(error, request) ?? jsonAnswer(errorBodyOf(error), V2_TYPE, status)
    },
    answerPeer: (payload, signal) =>
      replyToPeer(async () => answerPeer(JSON.parse(payload.toString()) as PeerCall, signal), node),
    close: async () => {
      await Promise.all([host.close(), jobs.close()])
      producers.close()
      store.close()
      clients.close()
    },
  }
}
