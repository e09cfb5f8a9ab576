import type { RequestOf, ResponseOf } from '@kavka/client'
import { errorName } from '@kavka/protocol'
import type { ApiName, Encodable } from '@kavka/protocol'
import { BrokerClient, NotConnectedError } from './broker-client.ts'
import type { WorkloadContext } from './client-process.ts'

const GROUP = 0

/**
 * A connection to a group's current coordinator. Call `forget` after any error that may indicate a coordinator change.
 */
export class CoordinatorClient {
  readonly #group: string
  readonly #context: WorkloadContext
  readonly #client: BrokerClient
  #coordinator = -1

  constructor(group: string, context: WorkloadContext) {
    this.#group = group
    this.#context = context
    this.#client = new BrokerClient(context.view)
  }

  /**
   * Finds the coordinator and connects. Throws NotConnectedError if no broker is reachable or there is no coordinator.
   */
  async connect(): Promise<void> {
    if (this.#coordinator < 0) this.#coordinator = await this.#find()
    await this.#client.to(this.#coordinator)
  }

  async request<Name extends ApiName>(
    name: Name,
    versionMax: number,
    body: Encodable<RequestOf<Name>>,
  ): Promise<ResponseOf<Name>> {
    return this.#client.request(name, versionMax, body)
  }

  forget(): void {
    this.#coordinator = -1
  }

  async #find(): Promise<number> {
    const { view, random } = this.#context
    const nodes = view.nodeIds()
    if (nodes.length === 0) throw new NotConnectedError('no broker known')
    try {
      await this.#client.to(nodes[Math.floor(random() * nodes.length)]!)
      const { coordinators } = await this.#client.request('FindCoordinator', 4, {
        keyType: GROUP,
        coordinatorKeys: [this.#group],
      })
      const found = coordinators[0]!
      if (found.errorCode === 0) return found.nodeId
      throw new NotConnectedError(errorName(found.errorCode))
    } catch (error) {
      throw new NotConnectedError(String(error), { cause: error })
    }
  }
}
