/**
 * Copies the files of a compacted topic between Apache Kafka and Kavka in both directions, and checks that the target
 * keeps compacting it.
 */
import { kafkaClasspath } from '../../support/apache-kafka/kafka-tools.ts'
import { same } from '../check.ts'
import type { CompatSuite } from '../check.ts'
import { Keeper } from './keeper.ts'
import { overwrite, readLatest, write } from './latest-values.ts'

export const compactedTopicsSuite: CompatSuite = {
  name: 'compacted topics',
  pace: 'long',
  install: () => {
    kafkaClasspath()
    return Promise.resolve()
  },
  checks: [
    { name: 'Kavka opens a topic compacted by Kafka', run: () => move(Keeper.kafka, Keeper.kavka) },
    { name: 'Kafka opens a topic compacted by Kavka', run: () => move(Keeper.kavka, Keeper.kafka) },
  ],
}

async function move(startSource: () => Promise<Keeper>, startTarget: () => Promise<Keeper>): Promise<void> {
  const keepers: Keeper[] = []
  try {
    const source = await startSource()
    keepers.push(source)
    const written = await write(source.bootstrap)
    await source.hasCleaned()
    await source.stop()
    const target = await startTarget()
    keepers.push(target)
    await target.stop()
    target.takeFilesOf(source)
    await target.restart()
    same(await readLatest(target.bootstrap), [...written], 'what was written before the move')
    const rewritten = await overwrite(target.bootstrap)
    await target.hasCleaned()
    same(await readLatest(target.bootstrap), [...rewritten], 'what was written behind it')
  } finally {
    for (const keeper of keepers) await keeper.dispose()
  }
}
