import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { PartitionWriter } from '../../support/load/partition-writer.ts'
import { readPartition } from '../../support/load/read-partition.ts'
import { judge } from '../../support/load/verdict.ts'
import { same } from '../check.ts'
import type { CompatSuite } from '../check.ts'

/** Tests a disk that is really full. The data directory of a node is a small tmpfs. */
export const fullDiskSuite: CompatSuite = {
  name: 'full disk',
  pace: 'quick',
  isApart: true,
  install: () => {
    if (process.getuid?.() !== 0) throw new Error('mounting a small tmpfs needs root')
    return Promise.resolve()
  },
  checks: [
    {
      name: 'the node stays up, starts on the full disk, loses no acknowledged record, and resumes when space is freed',
      run: fill,
    },
  ],
}

async function fill(): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'kavka-full-disk-'))
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=24m', 'tmpfs', directory])
  const cluster = await ProcessCluster.create({ nodes: 1, directory })
  try {
    await cluster.startAll()
    const client = new ClusterClient(cluster.bootstrap)
    await client.createTopic('full', { partitions: 1, replicationFactor: 1 })
    const writer = new PartitionWriter(client, {
      topic: 'full',
      partition: 0,
      name: 'full',
      recordsPerBatch: 100,
      valueBytes: 1000,
      producer: await client.producerId(),
      nowMs: () => performance.now(),
    })
    const running = writer.run()
    await eventually(() => writer.errors.has('KAFKA_STORAGE_ERROR') && /is full/.test(cluster.node(1).log()), {
      what: 'the node rejects records and logs the full disk',
    })
    same(cluster.node(1).isRunning, true, 'the node runs')
    await cluster.node(1).signal('SIGKILL')
    cluster.node(1).launch()
    await cluster.node(1).serving()
    const before = writer.acknowledged.length
    execFileSync('mount', ['-o', 'remount,size=64m', directory])
    await eventually(() => writer.acknowledged.length > before, { what: 'writes resume after space is freed' })
    writer.stop()
    await running
    const verdict = judge(writer, await readPartition(client, 'full', 0))
    same([verdict.lost, verdict.duplicated, verdict.reordered], [0, 0, 0], 'lost, duplicated, reordered')
    client.close()
  } finally {
    await cluster.dispose()
    spawnSync('umount', ['-l', directory])
    rmSync(directory, { recursive: true, force: true })
  }
}
