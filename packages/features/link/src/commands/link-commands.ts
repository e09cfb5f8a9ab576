/** Serves AlterLink. A command runs in the background, and its client repeats the request until the result is there. */
import { BrokerError, ClientClosedError } from '@kavka/client'
import { runnerOf } from '@kavka/controller'
import { Signal } from '@kavka/kernel'
import { ErrorCode, ZERO_UUID } from '@kavka/protocol'
import type { AlterLinkRequest, AlterLinkResponse, Encodable, LinkResults, Uuid } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import { checkSource } from '../check/check-source.ts'
import { changeLink, ControllerTimeoutError } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import type { LinkRunner } from '../runner/link-runner.ts'
import { verifyTopics } from '../verify/verify-topics.ts'
import { invalid, linkOf, selectedTopics } from './command.ts'
import type { Command } from './command.ts'
import { failOver } from './failover.ts'
import { newLink } from './link-settings.ts'
import { createLink, resumeLink, setLink, setState } from './manage.ts'
import { promote } from './promote.ts'
import { resolveStops } from './resolve.ts'
import { returnOffsets } from './return-offsets.ts'
import { reverse } from './reverse.ts'
import { verifyReturn } from './verify-return.ts'

type Response = Encodable<AlterLinkResponse>

interface Job {
  readonly request: Pick<AlterLinkRequest, 'action' | 'name'>
  response: Response | null
  askedMs: number
  /** A later request does not undo this, because it can have waited while this broker was stalled. */
  isAbandoned: boolean
}

const ACTIONS: { readonly [Action in keyof LinkResults]: (command: Command) => Promise<LinkResults[Action]> } = {
  check: ({ ports, request }) => checkSource(ports, newLink(request)),
  create: createLink,
  reverse,
  set: setLink,
  pause: (command) => setState(command, 'paused'),
  resume: resumeLink,
  delete: (command) => setState(command, 'removed'),
  promote,
  failover: failOver,
  resolve: resolveStops,
  return: returnOffsets,
  'verify-return': verifyReturn,
  verify: (command) =>
    verifyTopics(
      command.ports,
      linkOf(command),
      { topics: selectedTopics(command, linkOf(command)), names: command.request.topics },
      command.checkAwaited,
    ),
}

/** These move committed offsets back by a plan, which another such command would make outdated. */
const REWINDING = new Set(['reverse', 'resolve'])
const CUTOVERS = new Set(['promote', 'failover'])
const ELECTION_MS_MAX = 20_000
const RETRY_MS = 500
const RESPONSE_WAIT_MS = 1_000
const ABANDONED_MS = 5_000
const KEPT_MS = 120_000
const RUNNING_MAX = 64
const MESSAGE_LENGTH_MAX = 2_000

export class LinkCommands {
  readonly #ports: LinkPorts
  readonly #runnerOf: (linkId: Uuid) => LinkRunner | null
  readonly #jobs = new Map<Uuid, Job>()
  readonly #completed = new Signal()

  constructor(ports: LinkPorts, findRunner: (linkId: Uuid) => LinkRunner | null) {
    this.#ports = ports
    this.#runnerOf = findRunner
  }

  isReversing(name: string): boolean {
    return this.#jobs
      .values()
      .some(({ request, response }) => response === null && request.action === 'reverse' && request.name === name)
  }

  hasBegun(commandId: Uuid): boolean {
    return this.#jobs.has(commandId)
  }

  /** A broker with stale metadata can have missed a change of the runner, so it sends the client to another broker. */
  redirect(): Response {
    const { image, nodeId, random } = this.#ports
    const others = [...image().brokers.values()].filter(({ id, fenced }) => id !== nodeId && !fenced)
    return {
      errorCode: ErrorCode.NOT_COORDINATOR,
      errorMessage: `Broker ${nodeId} has stale metadata or cannot reach the active controller. Run \`kavka cluster health\``,
      runnerId: others.length === 0 ? -1 : others[random.below(others.length)]!.id,
    }
  }

  async serve(request: AlterLinkRequest, audit: (change: string) => void): Promise<Response> {
    const { scheduler, image, nodeId } = this.#ports
    const { commandId, action, name } = request
    const nowMs = scheduler.monotonicMs()
    for (const [id, { response, askedMs }] of this.#jobs)
      if (response !== null && nowMs - askedMs > KEPT_MS) this.#jobs.delete(id)
    const job = this.#jobs.get(commandId) ?? {
      request: { action, name },
      response: null,
      askedMs: nowMs,
      isAbandoned: false,
    }
    job.isAbandoned ||= nowMs - job.askedMs > ABANDONED_MS
    job.askedMs = nowMs
    if (!this.#jobs.has(commandId)) {
      if (runnerOf(image()) !== nodeId) return { errorCode: ErrorCode.NOT_COORDINATOR, runnerId: runnerOf(image()) }
      if (commandId === ZERO_UUID || !Object.hasOwn(ACTIONS, request.action))
        return {
          errorCode: ErrorCode.INVALID_REQUEST,
          errorMessage: 'The request needs a command ID and a known action',
        }
      if ([...this.#jobs.values()].filter(({ response }) => response === null).length >= RUNNING_MAX)
        return {
          errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED,
          errorMessage: `${RUNNING_MAX} link commands are running. Retry later`,
        }
      this.#jobs.set(commandId, job)
      // The values are views of the request frame, whose memory is reused after the first response.
      const properties = request.properties?.map(({ name, value }) => ({ name, value: Buffer.from(value) })) ?? null
      void this.#run(job, { ...request, properties }, audit)
    }
    await this.#completed.until(() => job.response !== null, scheduler, RESPONSE_WAIT_MS)
    if (job.response?.errorCode !== ErrorCode.NOT_COORDINATOR) return { ...job.response, runnerId: nodeId }
    this.#jobs.delete(commandId)
    return job.response
  }

  async #run(job: Job, request: AlterLinkRequest, audit: (change: string) => void): Promise<void> {
    const ports = this.#ports
    const command: Command = {
      ports,
      request,
      runnerOf: (linkId) => {
        const runner = this.#runnerOf(linkId)
        if (runner === null) throw new BrokerError(ErrorCode.NOT_COORDINATOR)
        return runner
      },
      changed: (change) => {
        audit(change)
        ports.logger.info(
          { event: 'link-changed', link: request.name, action: request.action },
          change.replace(/^./, (first) => first.toUpperCase()),
        )
      },
      checkAwaited: () => {
        if (job.isAbandoned || ports.scheduler.monotonicMs() - job.askedMs > ABANDONED_MS)
          throw invalid(
            'The command was cancelled, because its client stopped waiting or the broker stalled. Repeat it',
          )
      },
    }
    const result = await attempt<object>(async () => {
      while (!this.#mayStart(job)) {
        await this.#completed.until(() => this.#mayStart(job), ports.scheduler, RESPONSE_WAIT_MS)
        command.checkAwaited()
      }
      return execute(command)
    })
    job.response = result.ok ? { result: Buffer.from(JSON.stringify(result.value)) } : responseTo(result.error)
    this.#completed.notify()
  }

  /** The rewinding commands of one link run in the order of their arrival. */
  #mayStart(job: Job): boolean {
    const isRival = ({ request, response }: Job): boolean =>
      response === null && REWINDING.has(request.action) && request.name === job.request.name
    return !isRival(job) || this.#jobs.values().find(isRival) === job
  }
}

/** A cutover must not end halfway because the active controller has failed. */
async function execute(command: Command): Promise<object> {
  const { ports, request } = command
  for (let failedMs: number | undefined; ;) {
    try {
      await changeLink(ports, ZERO_UUID, { kind: 'barrier' })
      return await ACTIONS[request.action as keyof LinkResults](command)
    } catch (error) {
      const isRepeated = error instanceof ControllerTimeoutError && CUTOVERS.has(request.action)
      const nowMs = ports.scheduler.monotonicMs()
      if (!isRepeated || nowMs - (failedMs ??= nowMs) >= ELECTION_MS_MAX) throw error
      await ports.local.pause(RETRY_MS)
      command.checkAwaited()
    }
  }
}

function responseTo(error: Error): Response {
  const errorCode =
    error instanceof ClientClosedError
      ? ErrorCode.NOT_COORDINATOR
      : error instanceof BrokerError
        ? error.code
        : ErrorCode.INVALID_REQUEST
  return { errorCode, errorMessage: error.message.slice(0, MESSAGE_LENGTH_MAX) }
}
