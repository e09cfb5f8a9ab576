/**
 * Uses Kafka's and Kavka's `kafka-transactions` to end the transactions of killed producers, while brokers are killed
 * in rotation.
 */
import { ToolHost } from '../../support/apache-kafka/tool-host.ts'
import { succeeded } from '../check.ts'
import { runHere } from '../tools/run-here.ts'
import { Operator } from './operator.ts'
import { expectOnce, outcome, runPython } from './outcome.ts'
import { RollingKillCluster } from './rolling-kill-cluster.ts'
import { TransactionsCommand } from './transactions-command.ts'

const TOPIC = 'payments'
const RECORDS = 400
/** Clients need some time to rediscover a restarted broker. */
const KILL_INTERVAL_MS = 10_000

export async function endAbandonedTransactions(): Promise<void> {
  const cluster = await RollingKillCluster.start({ killIntervalMs: KILL_INTERVAL_MS })
  const host = new ToolHost()
  try {
    await cluster.client.createTopic(TOPIC, { partitions: 3, replicationFactor: 3 })
    const verifyNothing = [
      '--entity-type',
      'brokers',
      '--entity-default',
      '--alter',
      '--add-config',
      'transaction.partition.verification.enable=false',
    ]
    succeeded(await host.run('kafka-configs', ['--bootstrap-server', cluster.bootstrap, ...verifyNothing]))
    await cluster.killWhile('until it is done', async (bootstrap) => {
      const commands = [
        new TransactionsCommand('Apache Kafka', bootstrap, (args) => host.run('kafka-transactions', args, '', 120_000)),
        new TransactionsCommand('Kavka', bootstrap, (args) => runHere('kafka-transactions', args, '')),
      ]
      // Other producers keep writing to the same partitions.
      const others = runPython('numbers.py', bootstrap, TOPIC, String(RECORDS))
      await Promise.all([
        others,
        ...commands.map((command) => {
          const operator = new Operator(command, cluster.client, KILL_INTERVAL_MS * 1.5)
          return operator.end({
            topic: TOPIC,
            transactionalId: `abandoned to ${command.maker}`,
            written: [0, 1],
            late: 2,
          })
        }),
      ])
    })
    expectOnce(
      await outcome(cluster.bootstrap, TOPIC),
      Array.from({ length: RECORDS }, (_, index) => String(index)),
      TOPIC,
    )
  } finally {
    host.dispose()
    await cluster.dispose()
  }
}
