/** The active controller's side of an unsupported rolling upgrade (`outdated-nodes.ts`). */
import { ApiKey } from '@kavka/protocol'
import type {
  BrokerHeartbeatRequest,
  BrokerRegistrationRequest,
  ControllerRegistrationRequest,
  NodeId,
} from '@kavka/protocol'
import { featuresOf } from '../metadata/brokers/registration-checks.ts'
import { checkNotOutdated, mustRegisterFirst, outdatedNodeError } from '../metadata/features/outdated-nodes.ts'
import type { ControllerRequest } from '../ports.ts'
import type { QuorumControllerDependencies } from './controller-dependencies.ts'

type Dependencies = Pick<QuorumControllerDependencies, 'loader' | 'log' | 'fail'>

export class UpgradeGuard {
  readonly #nodeId: NodeId
  readonly #deps: Dependencies
  /** The nodes whose rejection has been logged. They retry several times a second. */
  readonly #rejected = new Set<NodeId>()

  constructor(nodeId: NodeId, deps: Dependencies) {
    this.#nodeId = nodeId
    this.#deps = deps
  }

  /** Returns false if the sender must retry the request. */
  admits({ apiKey, body }: ControllerRequest): boolean {
    if (apiKey === ApiKey.BrokerHeartbeat) return this.#admitsHeartbeat(body as BrokerHeartbeatRequest)
    if (apiKey !== ApiKey.BrokerRegistration && apiKey !== ApiKey.ControllerRegistration) return true
    const request = body as BrokerRegistrationRequest | ControllerRegistrationRequest
    const id = ('brokerId' in request ? request.brokerId : request.controllerId) as NodeId
    const { image } = this.#deps.loader
    // The decision rejects the node. Its response has no message for a broker, so only this log has the remedy.
    const error = checkNotOutdated(image, id, featuresOf(request.features))
    if (error === null) this.#rejected.delete(id)
    else if (!this.#rejected.has(id)) {
      this.#rejected.add(id)
      this.#deps.log.error({ event: 'outdated-node', nodeId: id }, `Rejected a registration. ${error.errorMessage}`)
    }
    return id === this.#nodeId || !mustRegisterFirst(image, this.#nodeId)
  }

  /** The controller stops instead of fencing the broker, so that an earlier controller can keep the cluster running. */
  #admitsHeartbeat({ brokerId, brokerEpoch }: BrokerHeartbeatRequest): boolean {
    const { image } = this.#deps.loader
    const broker = image.brokers.get(brokerId as NodeId)
    const error = broker?.epoch === brokerEpoch ? outdatedNodeError(image, broker) : null
    if (error !== null) this.#deps.fail?.(new Error(error))
    return error === null
  }
}
