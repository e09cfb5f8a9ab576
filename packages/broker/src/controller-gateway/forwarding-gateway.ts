/**
 * Forwards requests over the internal transport and retries until they time out. A controller election takes
 * milliseconds, or seconds if the previous controller became unresponsive.
 */
import { sleep } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import type { ControllerChannel, ControllerRequest } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { principalText } from '@kavka/network'
import type { RequestContext } from '@kavka/network'
import type { ControllerGateway, GatewayResult, GatewayRequest } from './controller-gateway.ts'

const RETRY_PAUSE_MS = 50
const TIMEOUT_MS_MIN = 1000
/** Kafka brokers also time out after one minute. */
const TIMEOUT_MS_MAX = 60_000
const TIMED_OUT: GatewayResult = { kind: 'failed', errorCode: ErrorCode.REQUEST_TIMED_OUT }

export interface ForwardingGatewayDeps {
  readonly channel: ControllerChannel
  readonly scheduler: Scheduler
  activeControllerId(): NodeId | null
  /** Pending requests are not retried during shutdown. */
  isStopping(): boolean
}

export class ForwardingGateway implements ControllerGateway {
  readonly #deps: ForwardingGatewayDeps

  constructor(deps: ForwardingGatewayDeps) {
    this.#deps = deps
  }

  activeControllerId(): NodeId | null {
    return this.#deps.activeControllerId()
  }

  /**
   * A controller that fails during a request may already have applied the request, so the retry may return an error
   * such as TOPIC_ALREADY_EXISTS. Kafka accepts this too, because an early REQUEST_TIMED_OUT makes clients give up
   * before their timeout of 30 s. Deletions identify topics by ID (`topicIds`), because IDs are never reused. A
   * deletion therefore waits here until the IDs are resolved.
   */
  async request(request: GatewayRequest, context: RequestContext): Promise<GatewayResult> {
    const timeoutMs = Math.min(TIMEOUT_MS_MAX, Math.max(request.timeoutMs, TIMEOUT_MS_MIN))
    const deadlineMs = this.#deps.scheduler.monotonicMs() + timeoutMs
    let asked = controllerRequest(request, context)
    if (request.lookUpTopicIds !== undefined) {
      const topicIds = await this.#until(deadlineMs, request.lookUpTopicIds)
      if (topicIds === null) return TIMED_OUT
      asked = { ...asked, topicIds }
    }
    const answer = await this.#until(deadlineMs, async (leftMs) => {
      const reply = await this.#deps.channel.request(asked, leftMs)
      return reply.kind === 'answered' ? reply : null
    })
    return answer ?? TIMED_OUT
  }

  /** Retries until the result is not null. Returns null on timeout or shutdown. */
  async #until<Result>(
    deadlineMs: number,
    attempt: (leftMs: number) => Promise<Result | null>,
  ): Promise<Result | null> {
    for (;;) {
      const leftMs = deadlineMs - this.#deps.scheduler.monotonicMs()
      if (leftMs <= 0 || this.#deps.isStopping()) return null
      const result = await attempt(leftMs)
      if (result !== null) return result
      await sleep(this.#deps.scheduler, Math.min(RETRY_PAUSE_MS, leftMs))
    }
  }
}

export function controllerRequest(request: GatewayRequest, context: RequestContext): ControllerRequest {
  return {
    apiKey: request.apiKey,
    apiVersion: request.apiVersion,
    body: request.body,
    principal: principalText(context.principal),
    clientId: context.clientId,
    clientHost: context.clientHost,
    listener: context.listener,
  }
}
