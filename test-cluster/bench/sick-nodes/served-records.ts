/** Counts the records that a consumer receives after a fault on their leader. */
import { closeSync, fstatSync, openSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { throwUnlessNone } from '@kavka/client'
import { batchesIn, batchLastOffset, batchRecordCount, buildBatch } from '@kavka/protocol'
import { eventually } from '../../support/process/eventually.ts'
import { isKavka } from '../compare/clusters/compared-cluster.ts'
import { allInSync } from '../compare/clusters/whole-cluster.ts'
import { createAssignedTopic } from './assigned-topic.ts'
import type { Trial } from './faulty-cluster.ts'

const RECORDS = 2_000
const BATCH_RECORDS = 100
const VALUE_BYTES = 2_000
const BAD_POSITION = 2 ** 19
const READ_WINDOW_MS = 10_000

export async function servedAfterClockJump(trial: Trial): Promise<string> {
  await fillTopic(trial)
  const heal = trial.cluster.libc(trial.sick).set('clockOffsetSeconds', 30 * 86_400)
  await sleep(10_000)
  heal()
  return readTopic(trial)
}

export async function servedWithBadBlock(trial: Trial): Promise<string> {
  const { cluster, sick, topic } = trial
  await fillTopic(trial)
  // Kavka would serve these records from its tail cache.
  if (isKavka(cluster.side)) await restartLeader(trial)
  const directory = join(cluster.dataDirectory(sick), `${topic}-0`)
  const segments = readdirSync(directory).filter((name) => name.endsWith('.log'))
  // While the file is open, a repaired segment cannot get the same inode.
  const segment = openSync(join(directory, segments.toSorted()[1]!), 'r')
  const libc = cluster.libc(sick)
  libc.set('badPosition', BAD_POSITION)
  const heal = libc.set('badInode', fstatSync(segment).ino)
  try {
    const served = await readTopic(trial)
    if (libc.failedReads === 0) throw new Error('the node never read the unreadable block')
    return served
  } finally {
    heal()
    closeSync(segment)
  }
}

async function fillTopic({ client, topic, sick, other, controller }: Trial): Promise<void> {
  await createAssignedTopic(client, topic, [[sick, other, controller]], { 'segment.bytes': String(2 ** 20) })
  const { connection, nodeId } = (await client.leader(topic, 0))!
  if (nodeId !== sick) throw new Error('the leader changed before the fault')
  const record = { timestamp: Date.now(), key: null, value: Buffer.alloc(VALUE_BYTES) }
  const records = buildBatch(Array.from({ length: BATCH_RECORDS }, () => record))
  const request = { acks: -1, timeoutMs: 30_000, topicData: [{ name: topic, partitionData: [{ index: 0, records }] }] }
  for (let written = 0; written < RECORDS; written += BATCH_RECORDS) {
    const { responses } = await connection.requestInVersion('Produce', 9, request)
    const { errorCode, errorMessage } = responses[0]!.partitionResponses[0]!
    throwUnlessNone(errorCode, errorMessage)
  }
}

async function restartLeader({ cluster, client, topic, sick }: Trial): Promise<void> {
  await cluster.end(sick, 'SIGTERM')
  cluster.launch(sick)
  await allInSync(client, [topic], 30_000)
  const election = { electionType: 0, topicPartitions: [{ topic, partitions: [0] }], timeoutMs: 5_000 }
  await eventually(
    async () => {
      await (await client.anyConnection()).request('ElectLeaders', election)
      return (await client.leader(topic, 0))?.nodeId === sick
    },
    { what: `node ${sick} leads ${topic} again`, everyMs: 200 },
  )
}

/** Reads from the log start offset, and retries after errors as a consumer does. */
async function readTopic({ cluster, client, topic, sick }: Trial): Promise<string> {
  let offset = await client.listOffset(topic, 0, -2)
  let served = 0
  const deadline = sleep(READ_WINDOW_MS, 'expired' as const, { ref: false })
  while (offset < RECORDS) {
    const fetched = await Promise.race([deadline, client.fetch(topic, 0, offset, 100).catch(() => null)])
    if (fetched === 'expired') break
    if (fetched === null || 'error' in fetched) {
      await sleep(100)
      continue
    }
    for (const { kind, at } of batchesIn(fetched.records)) {
      if (kind !== 'complete') break
      served += batchRecordCount(fetched.records, at)
      offset = batchLastOffset(fetched.records, at) + 1
    }
  }
  // A node that stops hands over its partitions before its process ends.
  await sleep(1_000)
  const notes = [offset < RECORDS ? '; the consumer is stuck' : '', cluster.isRunning(sick) ? '' : '; the node exits']
  return `${served.toLocaleString('en-US')} of ${RECORDS.toLocaleString('en-US')}${notes.join('')}`
}
