import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { eventually } from '../../support/process/eventually.ts'
import { same } from '../check.ts'
import { RollingKillCluster } from '../transactions/rolling-kill-cluster.ts'
import { ConnectCluster } from './connect-cluster.ts'

const LINES = 4000
const LINES_AT_ONCE = 50
const PAUSE_MS = 100

/**
 * Copies a file through a topic while brokers are killed. The target must contain every line exactly once, in order.
 */
export async function copyFileThroughTopic(): Promise<void> {
  const cluster = await RollingKillCluster.start()
  const connect = new ConnectCluster()
  try {
    await cluster.client.createTopic('lines', { partitions: 1, replicationFactor: 3 })
    const [from, to] = [join(connect.directory, 'from.txt'), join(connect.directory, 'to.txt')]
    writeFileSync(from, '')
    await connect.start(cluster.bootstrap, 2)
    const connector = (kind: string): string => `org.apache.kafka.connect.file.FileStream${kind}Connector`
    await connect.run('reader', { 'connector.class': connector('Source'), file: from, topic: 'lines' })
    await connect.run('writer', { 'connector.class': connector('Sink'), file: to, topics: 'lines' })
    await cluster.killWhile('until it is done', async () => {
      await write(from)
      await eventually(() => existsSync(to) && linesOf(to).length >= LINES, {
        what: 'all lines have arrived',
        withinMs: 120_000,
        everyMs: 200,
      })
    })
    same(linesOf(to), linesOf(from), 'the lines that came through')
  } catch (error) {
    throw new Error(`${String(error)}\n--- Kafka Connect\n${connect.outputTail}`, { cause: error })
  } finally {
    await connect.dispose()
    await cluster.dispose()
  }
}

async function write(file: string): Promise<void> {
  for (let first = 0; first < LINES; first += LINES_AT_ONCE) {
    appendFileSync(file, Array.from({ length: LINES_AT_ONCE }, (_, index) => `line ${first + index}\n`).join(''))
    await setTimeout(PAUSE_MS)
  }
}

function linesOf(file: string): readonly string[] {
  return readFileSync(file, 'utf8').split('\n').slice(0, -1)
}
