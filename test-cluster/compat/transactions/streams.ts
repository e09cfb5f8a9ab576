import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { loggingFlag, runCommand, streamsClasspath } from '../../support/apache-kafka/kafka-tools.ts'
import { succeeded } from '../check.ts'
import { RollingKillCluster } from './rolling-kill-cluster.ts'

const TOPICS = ['brokerCompatibilitySourceTopic', 'brokerCompatibilitySinkTopic']

/** Runs the broker compatibility test application of Kafka Streams, which counts a record written in a transaction. */
export async function countWithStreams(): Promise<void> {
  const cluster = await RollingKillCluster.start()
  const directory = mkdtempSync(join(tmpdir(), 'kavka-streams-'))
  try {
    for (const topic of TOPICS) await cluster.client.createTopic(topic, { partitions: 1, replicationFactor: 3 })
    const properties = join(directory, 'streams.properties')
    writeFileSync(
      properties,
      `bootstrap.servers=${cluster.bootstrap}\nstate.dir=${join(directory, 'state')}\nreplication.factor=3\n`,
    )
    await cluster.killWhile('until it is done', async () => {
      succeeded(
        await runCommand('java', [
          '-Xmx512m',
          '-XX:+UseSerialGC',
          '-XX:TieredStopAtLevel=1',
          loggingFlag,
          '-cp',
          streamsClasspath(),
          'org.apache.kafka.streams.tests.BrokerCompatibilityTest',
          properties,
          'exactly_once_v2',
        ]),
      )
    })
  } finally {
    await cluster.dispose()
    rmSync(directory, { recursive: true, force: true })
  }
}
