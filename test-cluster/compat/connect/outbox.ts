import { setTimeout } from 'node:timers/promises'
import { freePorts } from '@kavka/testkit'
import { debeziumClasspath } from '../../support/apache-kafka/kafka-tools.ts'
import { eventually } from '../../support/process/eventually.ts'
import { runKavka } from '../../support/process/run-kavka.ts'
import { same } from '../check.ts'
import { codeBlocks } from '../code-blocks.ts'
import { RollingKillCluster } from '../transactions/rolling-kill-cluster.ts'
import { ConnectCluster, CONNECT_PAGE } from './connect-cluster.ts'
import { Postgres } from './postgres.ts'

const TOPIC = 'outbox.event.order'
const INSERT_EVERY_MS = 200

/** Runs the manual's outbox example, and then repeats its insert with other keys while each broker is killed. */
export async function publishOutbox(): Promise<void> {
  const [createTable, insert] = codeBlocks(CONNECT_PAGE, 'sql') as [string, string]
  const connector = JSON.parse(codeBlocks(CONNECT_PAGE, 'json')[0]!) as Record<string, string>
  const shownEvent = codeBlocks(CONNECT_PAGE, 'console')[0]!.split('\n')[1]!
  const classpath = debeziumClasspath()
  const [port] = await freePorts(1)
  const cluster = await RollingKillCluster.start()
  const postgres = new Postgres(port!)
  const connect = new ConnectCluster()
  const expected: string[] = []
  const commitEvent = (): void => {
    const key = String(42 + expected.length)
    postgres.execute(`BEGIN; ${insert.replace('42', 'rolled back')} ROLLBACK; ${insert.replace('42', key)}`)
    expected.push(shownEvent.replace('42', key))
  }
  try {
    postgres.start()
    postgres.execute(createTable)
    await cluster.client.createTopic(TOPIC, { partitions: 1, replicationFactor: 3 })
    await connect.start(cluster.bootstrap, 1, classpath)
    await connect.run('outbox', { ...connector, 'database.port': String(port) })
    commitEvent()
    await expectEvents(cluster.bootstrap, expected)
    const kills = cluster.killWhile('each once', () => Promise.resolve('done'))
    while ((await Promise.race([kills, setTimeout(INSERT_EVERY_MS)])) !== 'done') commitEvent()
    commitEvent()
    await expectEvents(cluster.bootstrap, expected)
  } catch (error) {
    throw new Error(`${String(error)}\n--- Kafka Connect\n${connect.outputTail}`, { cause: error })
  } finally {
    await connect.dispose()
    await cluster.dispose()
    postgres.dispose()
  }
}

async function expectEvents(bootstrap: string, expected: readonly string[]): Promise<void> {
  const events = await eventually(
    async () => {
      const { stdout } = await runKavka(bootstrap, `consume ${TOPIC} --end --read-committed`)
      const lines = stdout.split('\n').slice(0, -1)
      return lines.length >= expected.length ? lines : null
    },
    { what: `${expected.length} events have arrived`, withinMs: 120_000, everyMs: 1000 },
  )
  same(events, expected, 'the events')
}
