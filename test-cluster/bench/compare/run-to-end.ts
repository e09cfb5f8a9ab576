import type { Comparison } from './comparison.ts'

/** Aborts on a signal or an uncaught exception, so that no cluster or disk outlives this process. */
export async function runToEnd(comparison: Comparison): Promise<void> {
  let exiting: Promise<void> | undefined
  const exit = (code: number): void => {
    exiting ??= comparison.abort().finally(() => process.exit(code))
  }
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => exit(130))
  process.once('uncaughtException', (error) => {
    console.error(error)
    exit(1)
  })
  await comparison.run()
  await exiting
}
