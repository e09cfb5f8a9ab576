import { fileURLToPath } from 'node:url'
import { kafkaClasspath, loggingFlag, runCommand } from '../../../support/apache-kafka/kafka-tools.ts'
import { Latencies } from '../../latencies.ts'
import { loadFlags, TOOL_MS_MAX } from '../tools/load-flags.ts'

export interface TransactionLoad {
  readonly bootstrap: string
  /** See ComparedCluster. */
  readonly clientFile?: string
  readonly topic: string
  readonly transactions: number
  /**
   * The number of initial `transactions` that are not measured. They create the coordinator's topic and warm up the
   * client.
   */
  readonly warmupTransactions: number
  readonly recordsPerTransaction: number
  readonly recordBytes: number
}

const program = fileURLToPath(new URL('TransactionLoad.java', import.meta.url))

/** Runs sequential transactions with the Java client. Resolves to their latencies from begin to completed commit. */
export async function transactionLoad(load: TransactionLoad): Promise<Latencies> {
  const { bootstrap, topic, transactions, recordsPerTransaction, recordBytes, clientFile } = load
  const { stdout, stderr, exitCode } = await runCommand(
    'java',
    [
      ...loadFlags,
      loggingFlag,
      '-cp',
      kafkaClasspath(),
      program,
      bootstrap,
      topic,
      ...[transactions, recordsPerTransaction, recordBytes].map(String),
      ...(clientFile === undefined ? [] : [clientFile]),
    ],
    '',
    TOOL_MS_MAX,
  )
  const times = stdout.trim().split('\n').map(Number)
  if (exitCode !== 0 || times.length !== transactions)
    throw new Error(`the transactions failed: ${stderr.slice(-2000)}`)
  const latencies = new Latencies()
  for (const ms of times.slice(load.warmupTransactions)) latencies.add(ms)
  return latencies
}
