import { openConnection } from '../../support/client/open-connection.ts'
import { startWatchedCluster as startCluster } from './watched-cluster.ts'

/**
 * Returns the IDs of a cluster's first topics. Between two topic creations, it sends `questions` requests. Each of
 * those requests goes to a randomly chosen node.
 */
async function idsWith({
  seed,
  questions,
}: {
  readonly seed: number
  readonly questions: number
}): Promise<readonly string[]> {
  const cluster = await startCluster({ nodes: 3, seed })
  const connections = await Promise.all(
    cluster.bootstrap.map((address) => openConnection('127.0.0.1', Number(address.split(':')[1]))),
  )
  const names = ['orders', 'payments']
  const described = { topics: names.map((name) => ({ name })), allowAutoTopicCreation: false }
  for (const name of names) {
    await cluster.createTopic(name, { partitions: 3 })
    for (let asked = 0; asked < questions; asked++)
      for (const connection of connections) await connection.requestInVersion('Metadata', 12, described)
  }
  const { topics } = await connections[0]!.requestInVersion('Metadata', 12, described)
  for (const connection of connections) connection.close()
  await cluster.stop()
  return topics.map(({ topicId }) => topicId)
}

test('the same seed gives the same IDs regardless of other requests, and other seeds differ', async () => {
  const chosen = await idsWith({ seed: 7, questions: 0 })
  expect(await idsWith({ seed: 7, questions: 2 })).toEqual(chosen)
  expect(await idsWith({ seed: 8, questions: 0 })).not.toEqual(chosen)
}, 60_000)
