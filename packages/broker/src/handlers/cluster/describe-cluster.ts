/**
 * DescribeCluster 0–2: lists brokers on broker listeners and controllers on controller listeners. Requesting the other
 * type returns MISMATCHED_ENDPOINT_TYPE (KIP-919).
 * v0 always requests brokers and returns INVALID_REQUEST on a controller listener. v1 adds the endpoint type. v2 can
 * include fenced brokers (KIP-1073).
 */
import type { BrokerRegistration, Endpoint } from '@kavka/controller'
import { ApiKey, ErrorCode, errorMessage } from '@kavka/protocol'
import type { DescribeClusterRequest, DescribeClusterResponse, Encodable } from '@kavka/protocol'
import type { RequestContext } from '@kavka/network'
import { CLUSTER } from '../../security/authorizer.ts'
import { authorizedClusterOperations } from '../authorized-operations.ts'
import type { ClusterPermission } from '../authorized-operations.ts'
import { endpointOn } from '../../metadata/cluster-view.ts'
import type { ApiHandler } from '../handler.ts'
import type { May } from '../../security/permission.ts'
import type { NodeServices } from '../services.ts'

const ENDPOINT_BROKER = 1
const ENDPOINT_CONTROLLER = 2

type Node = Encodable<DescribeClusterResponse['brokers'][number]>

export const describeClusterHandler: ApiHandler<
  DescribeClusterRequest,
  DescribeClusterResponse,
  NodeServices,
  ClusterPermission
> = {
  apiKey: ApiKey.DescribeCluster,
  versions: [0, 2],
  access: {
    // Describing the controllers requires Alter permission on the cluster.
    needs: (_, { listenerRole }) => (listenerRole === 'controller' ? [['Alter Cluster', CLUSTER]] : []),
    refused: (errorCode) => ({ errorCode, errorMessage: errorMessage(errorCode) }),
  },
  handle(request, context, services, may) {
    const own = context.listenerRole === 'broker' ? ENDPOINT_BROKER : ENDPOINT_CONTROLLER
    const rejection = rejectionOf(request.endpointType, own)
    if (rejection !== null) {
      const errorCode = context.apiVersion === 0 ? ErrorCode.INVALID_REQUEST : rejection.errorCode
      return { kind: 'response', body: { ...rejection, errorCode } }
    }
    const nodes = own === ENDPOINT_BROKER ? brokers(request, context, services) : controllers(context, services)
    const body = {
      endpointType: own,
      clusterId: services.clusterId,
      controllerId:
        own === ENDPOINT_BROKER ? randomOf(nodes, services) : (services.controller.activeControllerId() ?? -1),
      brokers: nodes,
      ...operations(request, may),
    }
    return { kind: 'response', body }
  },
}

function rejectionOf(asked: number, own: number): Encodable<DescribeClusterResponse> | null {
  if (asked === own) return null
  if (asked !== ENDPOINT_BROKER && asked !== ENDPOINT_CONTROLLER) {
    return {
      errorCode: ErrorCode.UNSUPPORTED_ENDPOINT_TYPE,
      errorMessage: `Unknown endpoint type ${asked}`,
      clusterId: '',
    }
  }
  const [here, there] = own === ENDPOINT_BROKER ? ['BROKER', 'CONTROLLER'] : ['CONTROLLER', 'BROKER']
  const errorMessage = `This is an endpoint of type ${here}; the request is for one of type ${there}`
  return { errorCode: ErrorCode.MISMATCHED_ENDPOINT_TYPE, errorMessage, clusterId: '' }
}

function brokers(request: DescribeClusterRequest, context: RequestContext, services: NodeServices): Node[] {
  const shown: Node[] = []
  const registered = [...services.image().brokers.values()].toSorted((one, other) => one.id - other.id)
  for (const broker of registered) {
    if (broker.fenced && !request.includeFencedBrokers) continue
    const node = nodeOf(broker, endpointOn(broker, context.listener))
    if (node !== null) shown.push(node)
  }
  return shown
}

function nodeOf(broker: BrokerRegistration, endpoint: Endpoint | null): Node | null {
  if (endpoint === null) return null
  return { brokerId: broker.id, host: endpoint.host, port: endpoint.port, rack: broker.rack, isFenced: broker.fenced }
}

/** Uses the registered endpoints, or the configured voter address of a controller that has not registered yet. */
function controllers(context: RequestContext, services: NodeServices): Node[] {
  return Array.from(services.voters.addresses, ([brokerId, address]) => {
    const registered = services.image().controllers.get(brokerId)
    const { host, port } = registered?.endpoints.find(({ listener }) => listener === context.listener) ?? address
    return { brokerId, host, port }
  })
}

function randomOf(nodes: readonly Node[], services: NodeServices): number {
  return nodes.length === 0 ? -1 : nodes[services.random.below(nodes.length)]!.brokerId!
}

function operations(request: DescribeClusterRequest, may: May<ClusterPermission>): Encodable<DescribeClusterResponse> {
  return request.includeClusterAuthorizedOperations
    ? { clusterAuthorizedOperations: authorizedClusterOperations(may) }
    : {}
}
