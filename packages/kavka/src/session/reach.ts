/** A command's first request to the cluster. It fails fast because a user is waiting. */
import {
  bootstrapAddresses,
  ConnectionLostError,
  DeadlineError,
  NotConnectedError,
  RequestTimeoutError,
  securityOf,
} from '@kavka/client'
import type { ClientProperties, KafkaClient } from '@kavka/client'
import { visibleText } from '@kavka/kernel'
import { startupProblem } from '@kavka/operations'
import { commandName } from '../command-name.ts'
import { UsageError } from '../usage-error.ts'
import { DEFAULT_BROKERS } from './default-brokers.ts'

/** A cluster that does not respond within this time is considered unreachable. */
const TIMEOUT_MS = 5_000
/** The delay before printing a notice that the command is retrying. */
const NOTICE_AFTER_MS = 1_000
/** A stopping broker disconnects once. A broker that requires TLS or SASL disconnects every time. */
const DISCONNECTS_MAX = 3

/** Fetches the broker list. If the cluster is unreachable, throws an error with advice. */
export async function reach(client: KafkaClient, properties: ClientProperties): Promise<void> {
  const { bootstrapServers, socketConnectionSetupTimeoutMs } = client.config
  try {
    await client.refresh([], {
      // Leaves time for the request after a slow connection setup. `shouldGiveUp` ends the retries sooner.
      timeoutMs: TIMEOUT_MS + (bootstrapServers.length - 1) * socketConnectionSetupTimeoutMs,
      shouldGiveUp: giveUpPolicy((text) => process.stderr.write(`${visibleText(text)}\n`)),
    })
  } catch (error) {
    const cause = error instanceof DeadlineError ? error.cause : error
    const starting = await startingBrokerProblem(client, cause)
    if (starting !== null) throw new UsageError(`kavka: ${starting}`)
    if (cause instanceof RequestTimeoutError)
      throw new UsageError(
        `kavka: ${cause.message}. The broker may be stalled, or waiting for the controller quorum. Check its log.`,
      )
    if (cause instanceof ConnectionLostError && properties['security.protocol'] === undefined) {
      throw new UsageError(
        `kavka: ${cause.message}. For a secured cluster, pass your client properties: --command-config admin.properties. A broker with a hung disk also closes connections, so try another broker.`,
      )
    }
    if (!(cause instanceof NotConnectedError)) throw error
    const brokers = String(properties['bootstrap.servers'])
    const advice =
      brokers === DEFAULT_BROKERS
        ? `Start a node with \`${commandName()} dev\`, or specify your brokers with --brokers host:port`
        : `Run \`${commandName()} doctor --brokers ${brokers}\` to diagnose the problem`
    throw new UsageError(`kavka: cannot reach any broker: ${cause.message}. ${advice}.`)
  }
}

/** A starting broker holds all requests. The failure is that of the last address, so all addresses are asked. */
export async function startingBrokerProblem(
  { config, scheduler }: KafkaClient,
  failure: unknown,
): Promise<string | null> {
  const cause = failure instanceof DeadlineError ? failure.cause : failure
  if (!(cause instanceof RequestTimeoutError || cause instanceof NotConnectedError)) return null
  const security = securityOf(config)
  const problems = await Promise.all(bootstrapAddresses(config).map((one) => startupProblem(one, security, scheduler)))
  return problems.find((problem) => problem !== null) ?? null
}

/**
 * Returns a predicate, called after each failed attempt, that is true when retrying is pointless. Calls `notify` once
 * if connections keep failing.
 */
export function giveUpPolicy(notify: (text: string) => void): (reason: unknown, elapsedMs: number) => boolean {
  let disconnects = 0
  let isNotified = false
  return (reason, elapsedMs) => {
    const isDisconnect = reason instanceof ConnectionLostError && !(reason instanceof RequestTimeoutError)
    disconnects = isDisconnect ? disconnects + 1 : 0
    if (reason instanceof NotConnectedError && elapsedMs >= NOTICE_AFTER_MS && !isNotified) {
      isNotified = true
      notify(`kavka: ${reason.message}; retrying for ${TIMEOUT_MS / 1_000} s`)
    }
    return disconnects >= DISCONNECTS_MAX || elapsedMs >= TIMEOUT_MS
  }
}
