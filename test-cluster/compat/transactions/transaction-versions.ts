import { runTool } from '../../support/apache-kafka/kafka-tools.ts'
import { eventually } from '../../support/process/eventually.ts'
import { succeeded } from '../check.ts'

const steps = [
  ['downgrade', 1],
  ['downgrade', 0],
  ['upgrade', 1],
  ['upgrade', 2],
] as const

/**
 * Repeatedly downgrades and upgrades `transaction.version` with Kafka's `kafka-features` while `work` runs, at least
 * once. Clients see the change when they reconnect.
 */
export async function changeTransactionVersionDuring(work: Promise<unknown>, bootstrap: string): Promise<void> {
  const state = { isWorking: true }
  const stop = (): void => {
    state.isWorking = false
  }
  work.then(stop, stop)
  const isWorking = (): boolean => state.isWorking
  do for (const [direction, level] of steps) await setLevel(bootstrap, direction, level)
  while (isWorking())
}

/** If the controller dies, the outcome is unknown. The update is idempotent, so it is retried. */
async function setLevel(bootstrap: string, direction: string, level: number): Promise<void> {
  await eventually(
    async () => {
      succeeded(
        await runTool('kafka-features', [
          '--bootstrap-server',
          bootstrap,
          direction,
          '--feature',
          `transaction.version=${level}`,
        ]),
      )
      return true
    },
    { what: `kafka-features: ${direction} to ${level}`, withinMs: 60_000 },
  )
}
