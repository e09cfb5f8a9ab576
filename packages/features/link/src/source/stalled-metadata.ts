/**
 * Finds a broker whose metadata has stalled although it keeps its session, so that the source never fences it. The
 * protocol does not show which of two brokers is behind.
 */
import { ClientError } from '@kavka/client'
import type { BrokerView } from '@kavka/client'
import { attempt, attemptEach } from '../attempts.ts'
import { disagreementText } from './broker-agreement.ts'
import { snapshotOf } from './metadata-snapshot.ts'
import type { Selection } from './metadata-snapshot.ts'
import type { Source } from './source.ts'

const RETRY_MS = 1_000
const COMMAND_PATIENCE_MS = 10_000
const ROUND_PATIENCE_MS = 3_000

/** Maps the facts on which two brokers differ to a message. */
type Differences = ReadonlyMap<string, string>

/** Like `reachFresh`, but rejects unless all brokers have the changes from before the call. */
export async function reachAgreed(
  source: Source,
  selection: Selection,
  patienceMs = COMMAND_PATIENCE_MS,
): Promise<void> {
  const difference = await lasting(source, patienceMs, async () => {
    const brokers = await source.reachFresh()
    const found = await attempt(() => differencesOf(source, selection, brokers))
    // The next poll omits a broker that has just stopped.
    return found.ok ? found.value : differencesOf(source, selection, await source.reachFresh())
  })
  if (difference !== null) throw new ClientError(difference)
}

/** The link reads the first broker. Each round compares it with one other, which limits the load on the source. */
export class StallDetector {
  #agreements = 0

  /** Compares all brokers until they first agree, because a new runner must not clear a stored difference by chance. */
  async difference(source: Source, selection: Selection): Promise<string | null> {
    const difference = await lasting(source, ROUND_PATIENCE_MS, async () => {
      const brokers = await source.reachFresh()
      const next = 1 + (this.#agreements % Math.max(1, brokers.length - 1))
      const compared = brokers.filter((_, index) => this.#agreements === 0 || index === 0 || index === next)
      return differencesOf(source, selection, compared)
    })
    if (difference === null) this.#agreements++
    return difference
  }
}

/** A busy source always has a change in flight, so only the facts that differ in every comparison count. */
async function lasting(
  { client }: Source,
  patienceMs: number,
  compare: () => Promise<Differences>,
): Promise<string | null> {
  let remaining = await compare()
  const untilMs = client.scheduler.monotonicMs() + patienceMs
  while (remaining.size > 0 && client.scheduler.monotonicMs() < untilMs) {
    await client.pause(RETRY_MS)
    const earlier = remaining
    remaining = new Map([...(await compare())].filter(([fact]) => earlier.has(fact)))
  }
  return remaining.values().next().value ?? null
}

async function differencesOf(
  source: Source,
  selection: Selection,
  brokers: readonly BrokerView[],
): Promise<Differences> {
  const differences = new Map<string, string>()
  if (brokers.length < 2) return differences
  const results = await attemptEach(brokers, (broker) => snapshotOf(source.through(broker), selection))
  const snapshots = results.map(([, result]) => {
    if (!result.ok) throw result.error
    return result.value
  })
  const first = snapshots[0]!
  for (const [index, other] of snapshots.entries())
    for (const [fact, subject] of [...first, ...other])
      if (first.has(fact) !== other.has(fact) && !differences.has(fact))
        differences.set(fact, disagreementText(brokers[0]!, brokers[index]!, subject))
  return differences
}
