import { resourceOf } from './image.ts'
import type { BrokerRegistration, MetadataImage } from './image.ts'
import type { MetadataRecord, SupportedFeature } from './records.ts'
import type { RecordCodec } from './record-codec.ts'
import { MetadataDelta } from './delta.ts'
import { partRecords } from './part-records.ts'
import { producerIdsFrom } from './producer-ids/allocate-producer-ids.ts'
import { emptyIndexedImage } from './partition-index.ts'
import type { IndexedImage } from './partition-index.ts'

/** Encoding this many records takes a few milliseconds. */
export const RECORDS_PER_CHUNK = 1_000

/** Encodes a snapshot on demand, one chunk at a time. */
export function* snapshotChunks(image: MetadataImage, codec: RecordCodec): Generator<Uint8Array> {
  let records: MetadataRecord[] = []
  for (const record of eachRecordOf(image)) {
    if (records.push(record) < RECORDS_PER_CHUNK) continue
    yield codec.encode(records)
    records = []
  }
  if (records.length > 0) yield codec.encode(records)
}

/** Returns the content of a snapshot: the records that rebuild this image from an empty one. */
export function recordsOf(image: MetadataImage): MetadataRecord[] {
  return [...eachRecordOf(image)]
}

function* eachRecordOf(image: MetadataImage): Generator<MetadataRecord> {
  yield* featureRecords(image)
  yield* nodeRecords(image)
  yield* topicRecords(image)
  yield* configRecords(image)
  yield* producerIdRecords(image)
  yield* partRecords(image)
}

/** The image of a snapshot that holds everything up to and including `offset`. */
export function imageOf(records: Iterable<MetadataRecord>, offset: number, epoch: number): IndexedImage {
  const delta = new MetadataDelta(emptyIndexedImage)
  for (const record of records) delta.replay(record, offset)
  return delta.finish(offset, epoch).image
}

/** Like `imageOf`, but yields between time slices. Each slice indexes its records, which keeps the last one short. */
export function* imageInSlices(
  records: Iterable<MetadataRecord>,
  offset: number,
  epoch: number,
  recordsPerSlice: number,
): Generator<void, IndexedImage> {
  let delta = new MetadataDelta(emptyIndexedImage)
  let count = 0
  for (const record of records) {
    delta.replay(record, offset)
    if (++count % recordsPerSlice !== 0) continue
    delta = new MetadataDelta(delta.finish(offset, epoch).image)
    yield
  }
  return delta.finish(offset, epoch).image
}

function* featureRecords(image: MetadataImage): Generator<MetadataRecord> {
  for (const [name, level] of image.features) yield { kind: 'feature-level', name, level }
}

function* nodeRecords(image: MetadataImage): Generator<MetadataRecord> {
  for (const controller of image.controllers.values()) {
    const { id: controllerId, incarnationId, endpoints, features } = controller
    yield { kind: 'register-controller', controllerId, incarnationId, endpoints, features: supported(features) }
  }
  for (const { id: brokerId, epoch: brokerEpoch, features, ...broker } of image.brokers.values()) {
    yield { kind: 'register-broker', brokerId, brokerEpoch, features: supported(features), ...broker }
  }
}

function supported(features: BrokerRegistration['features']): SupportedFeature[] {
  return [...features].map(([name, { min, max }]) => ({ name, min, max }))
}

function* topicRecords(image: MetadataImage): Generator<MetadataRecord> {
  for (const topic of image.topics.byId.values()) {
    yield { kind: 'topic', topicId: topic.id, name: topic.name }
    for (const partition of topic.partitions) yield { kind: 'partition', topicId: topic.id, ...partition }
  }
}

function* configRecords(image: MetadataImage): Generator<MetadataRecord> {
  for (const [key, overrides] of image.configs) {
    const { type: resourceType, name: resourceName } = resourceOf(key)
    for (const [name, value] of overrides) yield { kind: 'config', resourceType, resourceName, name, value }
  }
}

function* producerIdRecords(image: MetadataImage): Generator<MetadataRecord> {
  // A snapshot does not need to know which broker received the last block.
  if (image.nextProducerId === 0) return
  yield producerIdsFrom(image.nextProducerId)
}
