/** Apache Kafka's own tools move replicas between log directories and cordon a directory, under load. */
import { kafkaClasspath, runTool } from '../../support/apache-kafka/kafka-tools.ts'
import { eventually } from '../../support/process/eventually.ts'
import {
  directoriesOn,
  diskOf,
  planFor,
  startWithTwoDisks,
  untilVerified,
} from '../../support/load/log-directory-moves.ts'
import type { Reassign } from '../../support/load/log-directory-moves.ts'
import { WriteLoad } from '../../support/load/write-load.ts'
import { same, succeeded } from '../check.ts'
import type { CompatSuite } from '../check.ts'

const TOPIC = 'orders'
const reassign: Reassign = (args) => runTool('kafka-reassign-partitions', args)

export const logDirectoriesSuite: CompatSuite = {
  name: 'log directories',
  pace: 'long',
  hasOwnClusters: true,
  install: async () => void kafkaClasspath(),
  checks: [{ name: "Kafka's tools cancel, run and verify moves, and cordon a directory", run: moveAndCordon }],
}

async function moveAndCordon(): Promise<void> {
  const cluster = await startWithTwoDisks()
  const load = await WriteLoad.start({ bootstrap: cluster.bootstrap, topic: TOPIC, partitions: 2 })
  const server = ['--bootstrap-server', cluster.bootstrap]
  const futures = async (): Promise<boolean> =>
    succeeded(await runTool('kafka-log-dirs', [...server, '--describe'])).includes('"isFuture":true')
  try {
    const plan = await planFor(cluster, load, TOPIC, 'b')
    succeeded(await reassign([...plan, '--execute', '--replica-alter-log-dirs-throttle', '1024']))
    same(await futures(), true, 'future replicas during the move')
    succeeded(await reassign([...plan, '--cancel', '--preserve-throttles']))
    same(await futures(), false, 'future replicas after --cancel')
    succeeded(await reassign([...plan, '--execute', '--replica-alter-log-dirs-throttle', '50000000']))
    await untilVerified(reassign, plan)
    await eventually(() => directoriesOn(cluster, TOPIC, 'a').length === 0, { what: 'the old directories are removed' })
    const cordon = ['--alter', '--broker', '1', '--add-config', `cordoned.log.dirs=${diskOf(cluster, 1, 'a')}`]
    succeeded(await runTool('kafka-configs', [...server, ...cordon]))
    const { stdout, stderr } = await reassign([...(await planFor(cluster, load, TOPIC, 'a')), '--execute'])
    same(
      `${stdout}${stderr}`.includes('InvalidReplicaAssignmentException'),
      true,
      `a move to a cordoned directory is rejected in ${stdout}${stderr}`,
    )
    await load.stop()
    const { lost, duplicated, reordered } = await load.verify()
    same([lost, duplicated, reordered], [0, 0, 0], 'lost, duplicated and reordered records')
  } finally {
    await load.stop()
    load.close()
    await cluster.dispose()
  }
}
