import { Producer } from '@kavka/client'
import { seededRandom, systemScheduler } from '@kavka/kernel'
import { checkedProperties } from '../../connection/checked-properties.ts'
import { exceptionText } from '../../errors/java-exception.ts'
import { log, NO_METRICS, warningsTo } from '../../log-line.ts'
import type { ParsedCommand } from '../../subcommands/parse-command.ts'
import { readCommandOrHelp } from '../../subcommands/read-command.ts'
import { Throttle } from '../../throughput/throttle.ts'
import { Exit } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { LatencyStats } from './latency-stats.ts'
import { producerPerfTestCommand } from './options.ts'
import { payloadsOf } from './payloads.ts'
import type { Payloads } from './payloads.ts'
import { recordKeysOf } from './record-keys.ts'
import type { RecordKeys } from './record-keys.ts'
import { checkArguments, producerProperties } from './settings.ts'
import { TimedTransactions } from './timed-transactions.ts'

/** The number of records to send before yielding to the event loop, so that responses are processed. */
const RECORDS_PER_TICK = 200

/** `kafka-producer-perf-test`: measures producer throughput and latency. */
export async function producerPerfTest(args: readonly string[], terminal: Terminal): Promise<number> {
  const command = readCommandOrHelp(producerPerfTestCommand, args, terminal)
  checkArguments(command, terminal)
  try {
    const random = seededRandom(command.number('random_seed')!)
    const payloads = payloadsOf(command, random, terminal)
    const producer = new Producer(
      checkedProperties(producerProperties(command, terminal), terminal),
      warningsTo(terminal),
    )
    await writeAll(producer, { payloads, keys: recordKeysOf(command, random) }, command, terminal)
    return 0
  } catch (error) {
    if (error instanceof Exit) throw error
    terminal.err(`${(error as Error).message}\n`)
    return 1
  }
}

async function writeAll(
  producer: Producer,
  { payloads, keys }: { readonly payloads: Payloads; readonly keys: RecordKeys },
  command: ParsedCommand,
  terminal: Terminal,
): Promise<void> {
  const records = command.number('num_records')!
  const warmup = Math.max(command.number('warmup_records')!, 0)
  const reportingIntervalMs = command.number('reporting_interval')!
  const statsOf = (count: number, isSteadyState: boolean): LatencyStats =>
    new LatencyStats(
      count,
      { reportingIntervalMs, isSteadyState },
      { clock: systemScheduler, print: (line) => terminal.out(`${line}\n`) },
    )
  if (warmup > 0)
    terminal.out(`Warmup first ${warmup} records. Steady state results will print after the complete test summary.\n`)
  const stats = statsOf(records, false)
  let steadyStats: LatencyStats | null = null
  const transactions =
    producer.config.transactionalId === null
      ? null
      : new TimedTransactions(producer, command.number('transaction_duration_ms') ?? 3_000)
  if (transactions !== null) await producer.initTransactions()
  if (command.flag('print_metrics')) log(terminal, 'WARN', NO_METRICS)
  const throttle = new Throttle(command.number('throughput')!)
  const topic = command.text('topic')!
  for (let index = 0; index < records; index++) {
    if (warmup > 0 && index === warmup) {
      steadyStats = statsOf(records - warmup, true)
      stats.silence()
    }
    const value = payloads(index)
    const record = { topic, key: keys(index), value }
    if (!producer.hasRoomFor(record)) await producer.roomFor(record)
    transactions?.beginUnlessOpen()
    const [sentMs, steady] = [systemScheduler.wallMs(), steadyStats]
    producer.deliver(record, (error) => {
      if (error !== null) return terminal.err(`${exceptionText(error)}\n`)
      const latencyMs = systemScheduler.wallMs() - sentMs
      stats.record(latencyMs, value.length)
      steady?.record(latencyMs, value.length)
    })
    await transactions?.commitWhenDue()
    if (index % RECORDS_PER_TICK === 0) await new Promise<void>((resolve) => systemScheduler.soon(resolve))
    await throttle.wait(index + 1)
  }
  await transactions?.commit()
  await producer.close()
  stats.printTotal()
  steadyStats?.printTotal()
}
