/** Apache Kafka needs plug-ins or other programs for these features, so their limit is a copy of the same bytes. */
import assert from 'node:assert/strict'
import { closeSync, fsyncSync, mkdtempSync, openSync, readSync, rmSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { ClusterClient } from '../../../support/client/cluster-client.ts'
import { ProcessCluster } from '../../../support/process/process-cluster.ts'
import { runKavka } from '../../../support/process/run-kavka.ts'
import { segmentsOf } from '../../compare/page-cache.ts'
import { threadCpuMs } from '../../thread-cpu.ts'
import type { ClusterFeature, FeatureBench, Peer, Timing } from '../feature.ts'
import { fill, logShapes, readAll, sharedLog, until, untilEnd } from '../filled-log.ts'
import { repeated, timed } from '../stopwatch.ts'

const EARLIEST_LOCAL = -4
const alone = { phase: 'own', nodes: 1, sides: ['kavka'] } as const
/** The start of the command dominates the copy of a short log, so a longer one shows the cost of each batch. */
const copiedShapes = [
  ...logShapes,
  { name: 'many', title: 'ten times as many batches of 1 record', recordsPerBatch: 1, batches: 300_000 },
]

/** The buckets are directories in `scratch`. */
export function copyFeatures(scratch: string): ClusterFeature[] {
  const copyLimit = (dataDirectory: string, topic: string, records: number): Peer => ({
    name: 'copy and sync the files',
    ...copyCost(segmentsOf(dataDirectory, topic), join(scratch, 'copy'), records),
  })
  const backup: ClusterFeature = {
    name: 'backup',
    title: '`kavka backup now --full` and `kavka restore`, with a directory as the bucket',
    cluster: {
      ...alone,
      properties: { 'kavka.bucket.url': mkdtempSync(join(scratch, 'backup-')), 'kavka.backup.enable': 'true' },
    },
    async measure(bench) {
      const timings: Timing[] = []
      for (const shape of copiedShapes) {
        const { topic, records } = await sharedLog(bench, shape)
        const peer = copyLimit(bench.cluster.dataDirectory(1), topic, records)
        const command = (line: string) => timed(bench, () => kavka(bench, line).then(() => records))
        const copy = `restored-${shape.name}`
        timings.push(
          { job: `Back up ${shape.title}, per record`, peer, ...(await command('backup now --full --yes')) },
          {
            job: `Restore ${shape.title}, per record`,
            peer,
            ...(await command(`restore --topic ${topic} --as ${copy}`)),
          },
        )
        await readAll(bench, copy, records)
        await bench.client.deleteTopics([topic, copy])
      }
      return timings
    },
  }
  const tiered: ClusterFeature = {
    name: 'tiered',
    title: 'Fetch from a directory as the bucket',
    cluster: {
      ...alone,
      properties: {
        'kavka.bucket.url': mkdtempSync(join(scratch, 'tiered-')),
        'remote.log.manager.task.interval.ms': '200',
        'log.retention.check.interval.ms': '200',
      },
    },
    async measure(bench) {
      const timings: Timing[] = []
      for (const shape of logShapes) {
        const { topic, records } = await sharedLog(bench, shape, { 'segment.bytes': String(32 * 2 ** 20) })
        const read = () => repeated(bench, () => readAll(bench, topic, records))
        const peer = { name: 'the same Fetch from the local log', ...(await read()) }
        await kavka(bench, `config set topic ${topic} remote.storage.enable=true local.retention.ms=1000 --yes`)
        await until(
          `${topic} is only in the bucket`,
          async () => (await bench.client.listOffset(topic, 0, EARLIEST_LOCAL)) === records,
        )
        timings.push({ job: `Fetch tiered ${shape.title}, per record`, peer, ...(await read()) })
      }
      return timings
    },
  }
  const link: ClusterFeature = {
    name: 'link',
    title: '`kavka link create` until the topic is copied; the CPU time is that of the destination',
    cluster: alone,
    async measure(bench) {
      const timings: Timing[] = []
      for (const shape of copiedShapes) {
        const source = await ProcessCluster.start({ nodes: 1 })
        const client = new ClusterClient(source.bootstrap)
        try {
          const topic = `linked-${shape.name}`
          await client.createTopic(topic, { partitions: 1, replicationFactor: 1 })
          const records = await fill({ ...bench, client }, topic, shape)
          const cost = await timed(bench, async () => {
            await kavka(bench, `link create ${shape.name} --from ${source.bootstrap} --topics ${topic} --yes`)
            await untilEnd(bench.client, topic, records)
            return records
          })
          await readAll(bench, topic, records)
          await kavka(bench, `link pause ${shape.name} --yes`)
          const peer = copyLimit(source.dataDirectory(1), topic, records)
          timings.push({ job: `Link a topic with ${shape.title}, per record`, peer, ...cost })
        } finally {
          client.close()
          await source.dispose()
        }
      }
      return timings
    },
  }
  return [backup, tiered, link]
}

async function kavka({ cluster }: FeatureBench, line: string): Promise<void> {
  const { status, stdout, stderr } = await runKavka(cluster.bootstrap, line)
  assert(status === 0, `kavka ${line} exited with ${status}: ${stderr}${stdout}`)
}

/** It reads and writes, because `copyFile` only shares the blocks on some file systems. */
function copyCost(files: readonly string[], target: string, records: number): { timeUs: number; cpuUs: number } {
  assert(files.length > 0, 'The topic has no segment to copy')
  const buffer = Buffer.allocUnsafe(2 ** 20)
  const [startedMs, cpuMs] = [performance.now(), threadCpuMs()]
  const output = openSync(target, 'w')
  for (const file of files) {
    const input = openSync(file, 'r')
    for (let bytes; (bytes = readSync(input, buffer)) > 0;) writeSync(output, buffer, 0, bytes)
    closeSync(input)
  }
  fsyncSync(output)
  closeSync(output)
  const cost = {
    timeUs: ((performance.now() - startedMs) * 1e3) / records,
    cpuUs: ((threadCpuMs() - cpuMs) * 1e3) / records,
  }
  rmSync(target)
  return cost
}
