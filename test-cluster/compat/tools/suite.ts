import { startKafkaLikeCluster } from '../../support/process/kafka-like-cluster.ts'
import type { CompatSuite } from '../check.ts'
import { differencesIn } from './differences.ts'
import { runHere } from './run-here.ts'
import { propertiesOf, sessions } from './sessions.ts'
import type { Session } from './sessions.ts'

/**
 * These sessions run last, because they create groups and internal topics that would appear in the output of the other
 * sessions.
 */
const lastSessions = ['cluster/consumer-groups', 'cluster/records', 'cluster/share-groups', 'cluster/transactions']

/** Kavka's tools must print the same output against Kavka as Kafka's tools print against Kafka. */
export const toolsSuite: CompatSuite = {
  name: "Kavka's commands",
  pace: 'quick',
  isApart: true,
  install: () => Promise.resolve(),
  checks: [
    { name: "print the same output as Kafka's tools (on a cluster of their own)", run: () => compareOn('open') },
    { name: "print the same output as Kafka's tools with an authorizer", run: () => compareOn('guarded') },
  ],
}

async function compareOn(kind: 'open' | 'guarded'): Promise<void> {
  const cluster = await startKafkaLikeCluster({ properties: propertiesOf[kind] })
  try {
    const problems: string[] = []
    for (const session of inOrder(sessions().filter((one) => one.cluster === kind)))
      problems.push(...(await problemsOf(session, cluster.bootstrap)))
    if (problems.length > 0) throw new Error(problems.join('\n'))
  } finally {
    await cluster.dispose()
  }
}

function inOrder(chosen: readonly Session[]): Session[] {
  return [
    ...chosen.filter(({ name }) => !lastSessions.includes(name)),
    ...chosen.filter(({ name }) => lastSessions.includes(name)),
  ]
}

async function problemsOf(session: Session, bootstrap: string): Promise<string[]> {
  if (!(await areServed(session.needsApis, bootstrap))) return []
  const differences = await differencesIn(session, bootstrap)
  return differences.map(
    ({ command, kafka, kavka }) => `${session.name}\n$ ${command}\n--- Kafka\n${kafka}--- Kavka\n${kavka}`,
  )
}

async function areServed(apis: readonly string[], bootstrap: string): Promise<boolean> {
  if (apis.length === 0) return true
  const { stdout } = await runHere('kafka-broker-api-versions', ['--bootstrap-server', bootstrap], '')
  return apis.every((api) => new RegExp(String.raw`\b${api}\(\d+\): \d`).test(stdout))
}
