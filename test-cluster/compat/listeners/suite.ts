import { spawnSync } from 'node:child_process'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { hostname, tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { kafkaClasspath } from '../../support/apache-kafka/kafka-tools.ts'
import { same, succeeded } from '../check.ts'
import type { CompatSuite } from '../check.ts'
import { CANONICAL_NAME, LISTENER_TABLE, propertiesOf } from './listener-table.ts'

const oracle = fileURLToPath(new URL('ListenerOracle.java', import.meta.url))

/** Checks Kafka's column of the table. `listener-table.test.ts` checks Kavka's. */
export const listenersSuite: CompatSuite = {
  name: 'listener rules of Apache Kafka',
  pace: 'quick',
  hasOwnClusters: true,
  install: () => Promise.resolve(void kafkaClasspath()),
  checks: [{ name: 'Kafka accepts, rejects and advertises as the table says', run: () => Promise.resolve(compare()) }],
}

function compare(): void {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'kavka-listeners-'))
  const hosts = join(directory.path, 'hosts')
  writeFileSync(hosts, `10.0.0.7 ${CANONICAL_NAME} ${hostname()}\n`)
  const input = LISTENER_TABLE.map((row) => Array.from(propertiesOf(row), (pair) => pair.join('=')).join('\t'))
  const options = ['-XX:TieredStopAtLevel=1', `-Djdk.net.hosts.file=${hosts}`, '-cp', kafkaClasspath(), oracle]
  const { status, stdout, stderr } = spawnSync('java', options, { input: input.join('\n'), encoding: 'utf8' })
  const outcomes = succeeded({ exitCode: status, stdout, stderr }).match(/(?<=^= ).*/gm) ?? []
  const wrong = LISTENER_TABLE.map((row, index) => ({ ...row, found: outcomes[index] }))
  same(
    wrong.filter(({ kafka, found }) => kafka !== found),
    [],
    'rows in which Kafka differs',
  )
}
