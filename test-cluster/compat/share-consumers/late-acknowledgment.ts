/** A Java share consumer holds a record while its only broker shuts down, and acknowledges the record afterwards. */
import { kafkaClasspath, runCommand, toolFlags } from '../../support/apache-kafka/kafka-tools.ts'
import { eventually } from '../../support/process/eventually.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { same, succeeded } from '../check.ts'
import { ReportingProgram } from '../reporting-program.ts'

const ROUNDS = 3

export async function acknowledgeAfterShutdown(): Promise<void> {
  const cluster = await ProcessCluster.start({ nodes: 1 })
  const kavka = async (...args: string[]): Promise<string> =>
    succeeded(await runCommand(process.execPath, [kavkaCommand, ...args, '--brokers', cluster.bootstrap]))
  let consumer: ReportingProgram<string> | undefined
  const report = (index: number): Promise<string> =>
    eventually(
      () => {
        consumer!.assertRunning()
        return consumer!.reports[index]
      },
      { what: `report ${index} of the consumer`, withinMs: 120_000, fatal: () => consumer!.hasExited },
    )
  try {
    await kavka('produce', 'jobs', 'job', '--create')
    const java = ['java', ...toolFlags, '-cp', kafkaClasspath()]
    const program = new URL('LateAcknowledgment.java', import.meta.url)
    consumer = new ReportingProgram(program, [cluster.bootstrap, 'jobs', 'workers'], java)
    for (let round = 0; round < ROUNDS; round++) {
      same(await report(2 * round), 'job', 'the unacknowledged record')
      await cluster.node(1).signal('SIGTERM')
      same(await report(2 * round + 1), 'NotLeaderOrFollowerException', 'the result of the acknowledgment')
      await cluster.startAll()
    }
  } finally {
    consumer?.signal('SIGKILL')
    await cluster.dispose()
  }
}
