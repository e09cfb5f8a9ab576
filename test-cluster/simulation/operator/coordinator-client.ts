/** Sends requests to the coordinator of one group or transactional ID. The first lookup creates the internal topic. */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { FindCoordinatorResponse, NodeId } from '@kavka/protocol'
import { ask } from '../clients/ask.ts'
import type { Request, Witness } from '../clients/ask.ts'
import type { Client } from '../clients/client.ts'

const TIMEOUT_MS = 2_000
const KEY_TYPES = { group: 0, transaction: 1 } as const
const ATTEMPTS_MAX = 5

export class CoordinatorClient {
  readonly #client: Client
  readonly #lookup: Request
  #known: NodeId | null = null

  constructor(client: Client, type: keyof typeof KEY_TYPES, key: string) {
    this.#client = client
    const body = { keyType: KEY_TYPES[type], coordinatorKeys: [key] }
    this.#lookup = { apiKey: ApiKey.FindCoordinator, apiVersion: 6, body }
  }

  /** Returns null unless the request succeeded. */
  async ask<Response extends object>(
    request: Request,
    errorCodeIn: (response: Response) => number,
    witness?: Witness<Response>,
  ): Promise<Response | null> {
    this.#known ??= await this.#find()
    for (let attempt = 0; attempt < ATTEMPTS_MAX && this.#known !== null; attempt++) {
      const answer = await ask(this.#client, this.#known, request, TIMEOUT_MS, witness)
      const errorCode = answer === null ? null : errorCodeIn(answer)
      if (errorCode === ErrorCode.NONE) return answer
      if (errorCode === ErrorCode.CONCURRENT_TRANSACTIONS) await this.#client.process.sleep(100)
      else this.#known = null
    }
    return null
  }

  async #find(): Promise<NodeId | null> {
    const answer = await ask<FindCoordinatorResponse>(this.#client, this.#client.anyNode(), this.#lookup, TIMEOUT_MS)
    const found = answer?.coordinators[0]
    return found?.errorCode === ErrorCode.NONE ? (found.nodeId as NodeId) : null
  }
}
