/** One broker process under the supervisor of `kavka.processes`. */
import { backgroundScheduler, systemScheduler, TimeSlicer } from '@kavka/kernel'
import type { Monitoring, ProcessMonitoring } from '@kavka/node'
import { settingsOf } from '../node/node-settings.ts'
import { runNode } from '../node/run-node.ts'
import type { Answer, FromChild, Subject, ToChild } from '../supervisor/messages.ts'
import { QUERY_TIMEOUTS_MS } from './host-policy.ts'
import { Queries } from './queries.ts'

/** The supervisor needs time to merge the answers after its own timeout. */
const MERGE_MS = 1_500

export async function runChild(): Promise<void> {
  // systemd and terminals signal every process at once, but the supervisor must decide the order of the shutdown.
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP', 'SIGBREAK']) process.on(signal, () => {})
  // Killing the supervisor kills the host. An immediate exit frees the ports and locks for the next supervisor.
  process.on('disconnect', () => process.exit(1))
  let own: Monitoring | null = null
  const queries = new Queries({ scheduler: backgroundScheduler, send, answer: (subject) => answerOf(own, subject) })
  const stopRequested = received('stop').then(() => {})
  const started = received('start')
  process.on('message', (message: ToChild) => {
    if (message.kind === 'query' || message.kind === 'answer') queries.receive(message)
  })
  send({ kind: 'loaded' })
  try {
    const start = await Promise.race([started, stopRequested])
    if (!start) return
    // The supervisor has logged the warnings.
    const settings = { ...settingsOf(new Map(start.properties)), warnings: [] }
    await runNode(settings, {
      stopRequested,
      isFirst: start.isFirst,
      serving: send,
      monitorHost: (monitoring) => {
        own = start.isFirst ? monitoring : readyIfDecommissioned(monitoring)
        return start.isFirst ? hostMonitoring(queries, monitoring) : monitoring
      },
    })
  } finally {
    process.channel?.unref()
  }
}

function send(message: FromChild): void {
  // The callback ignores the error that occurs if the supervisor has just exited.
  process.send!(message, () => {})
}

function received<Kind extends ToChild['kind']>(kind: Kind): Promise<Extract<ToChild, { readonly kind: Kind }>> {
  return new Promise((resolve) => {
    process.on('message', (message: Extract<ToChild, { readonly kind: Kind }>) => {
      if (message.kind === kind) resolve(message)
    })
  })
}

async function answerOf(own: Monitoring | null, subject: Subject): Promise<Answer | AsyncIterable<string>> {
  if (subject === 'liveness') return ''
  if (subject === 'metrics') return own === null ? null : own.scrape.chunks()
  if (own === null) return 'the process is starting'
  const { ready, reasons } = await own.readiness()
  return ready ? '' : reasons.join('\n') || 'not ready'
}

/**
 * A decommissioned process keeps running until `kavka.processes` is lowered. It has no replicas, so it must not take
 * the host out of a load balancer.
 */
function readyIfDecommissioned({ scrape, readiness, isDecommissioned }: ProcessMonitoring): Monitoring {
  return { scrape, readiness: () => (isDecommissioned() ? { ready: true, reasons: [] } : readiness()) }
}

/** The HTTP port of the first process keeps its TLS and authentication, and reports on the whole host. */
function hostMonitoring(queries: Queries, { scrape }: Monitoring): Monitoring {
  return {
    scrape: {
      contentType: scrape.contentType,
      async *chunks() {
        const parts = await queries.askInParts('metrics', QUERY_TIMEOUTS_MS.metrics + MERGE_MS)
        if (parts === null) throw new Error('The supervisor did not respond with the metrics of the host')
        const slicer = new TimeSlicer(systemScheduler)
        for (const part of parts) {
          yield part
          await slicer.yieldIfExpired()
        }
      },
    },
    readiness: async () => {
      const reasons =
        (await queries.ask('readiness', QUERY_TIMEOUTS_MS.readiness + MERGE_MS)) ?? 'the supervisor does not respond'
      return { ready: reasons === '', reasons: reasons === '' ? [] : reasons.split('\n') }
    },
  }
}
