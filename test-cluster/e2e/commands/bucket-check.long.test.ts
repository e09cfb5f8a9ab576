import { spawnSync } from 'node:child_process'
import { copyFileSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buildBatch } from '@kavka/protocol'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { eventually } from '../../support/process/eventually.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

test('the commands show the sizes of a tiered topic, and the printed fix resolves a fault in the bucket', async () => {
  const bucket = mkdtempSync(join(tmpdir(), 'kavka-bucket-'))
  const properties = { 'kavka.bucket.url': bucket, 'remote.log.manager.task.interval.ms': '100' }
  const cluster = await ProcessCluster.start({ nodes: 1, properties })
  const client = new ClusterClient(cluster.bootstrap)
  const kavka = (line: string) =>
    spawnSync(process.execPath, [kavkaCommand, ...line.split(' '), '--brokers', cluster.bootstrap], {
      encoding: 'utf8',
    })
  const printed = (pattern: RegExp, status = 0) => ({ status, stdout: expect.stringMatching(pattern) as string })
  try {
    const configs = { 'remote.storage.enable': 'true', 'local.retention.ms': '1' }
    await client.createTopic('orders', { partitions: 1, replicationFactor: 1, configs })
    const { connection } = (await client.leader('orders', 0))!
    for (let count = 1; count <= 2; count++) {
      const records = buildBatch([{ timestamp: Date.now(), key: null, value: Buffer.alloc(2 ** 19) }])
      const topicData = [{ name: 'orders', partitionData: [{ index: 0, records }] }]
      await connection.requestInVersion('Produce', 9, { acks: -1, timeoutMs: 10_000, topicData })
      await eventually(async () => (await client.listOffset('orders', 0, -4)) === count, { what: 'the upload' })
    }
    expect(kavka('topic list')).toMatchObject(printed(/LOCAL +REMOTE\norders .* 1Mi?B?\n/))
    expect(kavka('topic describe orders')).toMatchObject(printed(/LOCAL +REMOTE\n0 .* 1Mi?B?\n/))
    expect(kavka('bucket check --verify')).toMatchObject(printed(/^Checked 2 objects .*\nFound no missing/))

    const names = readdirSync(bucket, { recursive: true, encoding: 'utf8' })
    const first = join(
      bucket,
      names.find((name) => name.endsWith('00.log'))!,
    )
    copyFileSync(first, first.replace(/0\.log$/, '7.log'))
    rmSync(first)
    const faulty = kavka('bucket check')
    expect(faulty).toMatchObject(printed(/1 orphaned object .*Missing: .*orders-0: .* offsets 0 to 0 /s, 1))
    expect(kavka(`${/`kavka (topic trim .*)`/.exec(faulty.stdout)![1]} --yes`).status).toBe(0)
    const cleaned: unknown = JSON.parse(kavka('bucket check --delete-orphans --json').stdout)
    expect(cleaned).toMatchObject({ intact: true, totals: { faults: 0, orphans: 1 } })

    await client.deleteTopics(['orders'])
    expect(kavka('topic trash')).toMatchObject(printed(/LOCAL +REMOTE .*\norders .* 512\.\dK/))
    expect(kavka('bucket check --topic orders')).toMatchObject(printed(/^Checked 1 object /))
    expect(kavka('bucket check --topic other')).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('is not tiered') as string,
    })
  } finally {
    client.close()
    await cluster.dispose()
    rmSync(bucket, { recursive: true, force: true })
  }
}, 120_000)
