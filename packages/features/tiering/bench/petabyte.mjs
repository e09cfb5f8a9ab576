// The metadata of one partition with a petabyte in the bucket, and the work of its new leader. The store computes each
// page from its name, so the 2 million pages are never held. Run it with `npm run bench -- tiering`.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { silentLogger, success, systemRandom, systemScheduler } from '@kavka/kernel'
import { crc32c, tierPartitionRecordCodec, Writer } from '@kavka/protocol'
import { Bucket } from '../dist/bucket/bucket.js'
import { encodeChecked } from '../dist/bucket/checked-json.js'
import { chunkName, pageName } from '../dist/bucket/layout.js'
import { ManifestDraft, NODES_PER_PAGE } from '../dist/manifest/manifest-draft.js'
import { findBlock } from '../dist/manifest/manifest-search.js'
import { StoredPartition } from '../dist/manifest/stored-partition.js'
import { CHUNK_BYTES } from '../dist/manifest/manifest.js'
import { BLOCK_BYTES } from '../dist/upload/chunk-source.js'
import { TierLeader } from '../dist/upload/tier-leader.js'

const LATENCY_MS = 100
const CHUNK_RECORDS = 16_384
const BLOCKS = CHUNK_BYTES / BLOCK_BYTES
const ID = 'AAAAAAAAAAAAAAAAAAAAAQ'
const ATTEMPT = { manifestVersion: 4_194_304, manifestAttempt: '0123456789abcdef' }
const BLOCK = Buffer.alloc(BLOCK_BYTES)
const BLOCK_CRC = crc32c(BLOCK)
const timeOf = (index) => 1_700_000_000_000 + index * 1_000

/** The node of this height that starts with the chunk `index`. */
function nodeAt(height, index) {
  const count = NODES_PER_PAGE ** height
  const startOffset = index * CHUNK_RECORDS
  const newestMs = timeOf(index + count - 1)
  const summary = {
    height,
    startOffset,
    endOffset: (index + count) * CHUNK_RECORDS,
    sizeBytes: count * CHUNK_BYTES,
    maxTimestampMs: newestMs,
    newestMs,
    hasCheckpoint: true,
  }
  const first = { endOffset: startOffset + CHUNK_RECORDS, sizeBytes: CHUNK_BYTES, newestMs: timeOf(index) }
  if (height > 0) return { name: pageName(ATTEMPT, height, startOffset), ...summary, first }
  const blocks = Array.from({ length: BLOCKS }, (_, block) => ({
    endOffset: startOffset + ((block + 1) * CHUNK_RECORDS) / BLOCKS,
    sizeBytes: BLOCK_BYTES,
    maxTimestampMs: newestMs,
    crc32c: BLOCK_CRC,
  }))
  return { name: chunkName(ATTEMPT, startOffset), ...summary, hasAborted: false, producersCrc32c: null, blocks }
}

/** The nodes of the manifest after this many uploads. The last chunk is never in a page. */
function rootOf(chunks) {
  const nodes = []
  for (let height = 6, index = 0; height >= 0; height--)
    for (const count = NODES_PER_PAGE ** height; index + count <= chunks - Math.sign(height); index += count)
      nodes.push(nodeAt(height, index))
  return nodes
}

function objectOf(key, manifest) {
  if (key.endsWith('.log')) return BLOCK
  const [, offset, height] = /(\d+)\.page(\d)\.json$/.exec(key)?.map(Number) ?? []
  if (height === undefined) return manifest
  const child = (_, at) => nodeAt(height - 1, offset / CHUNK_RECORDS + at * NODES_PER_PAGE ** (height - 1))
  return encodeChecked({ nodes: Array.from({ length: NODES_PER_PAGE }, child) })
}

/** Runs `work` on a broker with empty caches, and returns its requests and its time. */
async function cold(manifest, work) {
  const respond = (value) => sleep(LATENCY_MS, success(value))
  const store = {
    get: (key) => respond(objectOf(key, manifest)),
    list: () => respond({ objects: [] }),
    delete: () => respond(),
  }
  const bucket = new Bucket(() => success(store))
  const startedMs = performance.now()
  const result = await work(new StoredPartition(bucket, ''))
  assert(result.ok, result.error?.message)
  const requests = Object.values(bucket.counts).reduce((sum, counts) => sum + counts.requests, 0)
  return `${requests} requests, ${(performance.now() - startedMs).toFixed(0)} ms`
}

/** The first step of a leader whose local log is empty. */
function takeOver(stored, state) {
  const { endOffset } = state
  const segments = () => [{ baseOffset: endOffset, endOffset, sizeBytes: 0, largestTimestampMs: -1 }]
  const log = { logStartOffset: endOffset, lastStableOffset: endOffset, tiering: { segments } }
  const config = {
    cleanupPolicy: ['delete'],
    retentionMs: -1,
    retentionBytes: -1,
    localRetentionMs: 1,
    localRetentionBytes: -2,
  }
  return new TierLeader({
    stored,
    view: { log, highWatermark: endOffset, deleteRecordsBefore() {} },
    clock: systemScheduler,
    random: systemRandom,
    logger: silentLogger,
    config: () => config,
    state: () => state,
    isLeading: () => true,
    isInheriting: () => false,
    hasBackup: () => false,
  }).step()
}

async function readOldest(stored, state) {
  const { value: manifest } = await stored.manifest(state)
  const { value: block } = await findBlock(manifest.nodes, stored.readPage, 0)
  return stored.records(block)
}

// The computed tree must be the one that uploads build.
const draft = new ManifestDraft([], ATTEMPT)
for (let index = 0; index < 2 ** 16; index++) {
  draft.add(nodeAt(0, index))
  draft.pages.clear()
}
assert.deepEqual(draft.nodes, rootOf(2 ** 16))

const rows = {}
for (const [name, chunks] of [
  ['1 GiB', 2 ** 6],
  ['1 TiB', 2 ** 16],
  ['1 PiB', 2 ** 26],
]) {
  const manifest = encodeChecked({ nodes: rootOf(chunks), obsolete: ['previous/manifest.json'] })
  const state = {
    ...ATTEMPT,
    tierId: ID,
    partition: 0,
    startOffset: 0,
    endOffset: chunks * CHUNK_RECORDS,
    lastEpoch: 1,
    sizeBytes: chunks * CHUNK_BYTES,
    maxTimestampMs: timeOf(chunks),
  }
  const record = new Writer()
  tierPartitionRecordCodec.encode(record, state, 0)
  rows[name] = {
    chunks,
    'manifest KiB': Math.round(manifest.length / 1_024),
    'metadata record B': record.toBuffer().length,
    'new leader': await cold(manifest, (stored) => takeOver(stored, state)),
    'first read of the oldest record': await cold(manifest, (stored) => readOldest(stored, state)),
  }
}
console.log(`One partition, simulated store with ${LATENCY_MS} ms of latency`)
console.table(rows)
