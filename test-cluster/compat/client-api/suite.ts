/** Compares the installed client package with kafkajs, as `parity.long.test.ts` does with the sources on Kavka. */
import { mkdtempSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '@kavka/testkit'
import { peerVersion } from '../../bench/compare/clusters/compared-cluster.ts'
import { compare } from '../../client-api/parity/scenario.ts'
import type { Scenario } from '../../client-api/parity/scenario.ts'
import { brokerProperties, scenarios } from '../../client-api/parity/scenarios.ts'
import { startSecuredBroker } from '../../client-api/parity/secured-broker.ts'
import type { SecuredBroker } from '../../client-api/parity/secured-broker.ts'
import { securityScenarios } from '../../client-api/parity/security-scenarios.ts'
import { connectWitness } from '../../client-api/parity/world.ts'
import type { Library, Witness } from '../../client-api/parity/world.ts'
import { installClientIn } from '../../package/installation.ts'
import { tryClientPackage } from '../../package/try-client.ts'
import { KafkaCluster } from '../../support/apache-kafka/kafka-cluster.ts'
import type { KafkaClusterOptions } from '../../support/apache-kafka/kafka-cluster.ts'
import { kafkaVersion, selectKafkaVersion } from '../../support/apache-kafka/kafka-tools.ts'
import { ZooKeeper } from '../../support/apache-kafka/zookeeper.ts'
import type { CompatCheck, CompatSuite } from '../check.ts'
import { compileScenarios } from './compile-scenarios.ts'
import { shareGroupWithJava } from './group-with-java.ts'

const SCENARIOS_AT_ONCE = 8

const versionOfOtherSuites = kafkaVersion
// The state of the running suite.
const cleanups: (() => unknown)[] = []
let home: string
let library: Library
let witness: Witness
let secured: SecuredBroker

export const clientParitySuites: readonly CompatSuite[] = [
  suiteOn('Kavka', startKavka, [
    ...checksOf(Object.entries(scenarios)),
    ...checksOf(Object.entries(securityScenarios).map(([name, run]) => [name, (world) => run(world, secured)])),
    { name: 'the scenarios compile against the declarations of kavka/client', run: compileScenarios },
  ]),
  suiteOn(`Apache Kafka ${peerVersion}`, () => startKafka({ properties: brokerProperties }), [
    ...checksOf(Object.entries(scenarios)),
    { name: 'the client shares a KIP-848 group with the Java client', run: () => shareGroupWithJava(witness) },
  ]),
  suiteOn('Apache Kafka 2.1', startOldKafka, checksOf(Object.entries(scenarios))),
]

function suiteOn(broker: string, start: () => Promise<string>, checks: readonly CompatCheck[]): CompatSuite {
  return {
    name: `client package parity on ${broker}`,
    pace: 'long',
    hasOwnClusters: true,
    async install() {
      home = mkdtempSync(join(tmpdir(), 'kavka-parity-'))
      cleanups.push(() => rmSync(home, { recursive: true }))
      installClientIn(home)
      library = createRequire(join(home, 'package.json'))('kafkajs') as Library
      selectKafkaVersion(peerVersion)
      witness = await connectWitness([await start()])
      cleanups.push(() => witness.disconnect())
    },
    async dispose() {
      selectKafkaVersion(versionOfOtherSuites)
      while (cleanups.length > 0) await cleanups.pop()!()
    },
    checks: [
      ...checks,
      { name: 'the broker accepts all four codecs', run: async () => tryClientPackage(home, witness.brokers[0]!) },
    ],
  }
}

/** Scenarios mostly wait, so each check also starts the next few. */
function checksOf(named: readonly (readonly [string, Scenario])[]): CompatCheck[] {
  const runs = new Map<string, Promise<void>>()
  return named.map(([name], index) => ({
    name,
    run() {
      for (const [next, scenario] of named.slice(index, index + SCENARIOS_AT_ONCE)) {
        if (runs.has(next)) continue
        runs.set(next, compare(scenario, witness, library))
        const settled = runs.get(next)!.catch(() => {})
        cleanups.push(() => settled)
      }
      return runs.get(name)!
    },
  }))
}

function owned<Server extends { dispose(): Promise<void> }>(server: Server): Server {
  cleanups.push(() => server.dispose())
  return server
}

async function startKavka(): Promise<string> {
  secured = owned(await startSecuredBroker())
  return secured.addresses.plaintext
}

async function startKafka(options: KafkaClusterOptions): Promise<string> {
  return owned(await KafkaCluster.start({ nodes: 1, ...options })).bootstrap
}

async function startOldKafka(): Promise<string> {
  const zooKeeper = owned(new ZooKeeper((await freePorts(1))[0]!)).address
  const properties = { ...brokerProperties, 'authorizer.class.name': 'kafka.security.auth.SimpleAclAuthorizer' }
  return await startKafka({ zooKeeper, properties })
}
