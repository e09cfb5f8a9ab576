/** Writes a tombstone to each partition that holds a value of the keys. */
import { isUtf8 } from 'node:buffer'
import { describeConfigs, nullIfFailed, throwUnlessNone } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import {
  backupStatus,
  counted,
  describeLinks,
  enumerated,
  existingTopics,
  listTrash,
  numbered,
  readerEffects,
  topicReaders,
  topicTarget,
} from '@kavka/operations'
import type { Change, Effect, Refusal, Target, TopicReaders } from '@kavka/operations'
import { buildBatch, ConfigResourceType, isInternalTopic } from '@kavka/protocol'
import type { ProduceResponse } from '@kavka/protocol'
import { canonicalJsonOf, isBinaryText, isJson, storedRecords } from '@kavka/records'
import type { RecordDecoder } from '@kavka/records'

export interface KeyErasure {
  readonly topic: string
  readonly keys: readonly string[]
  /** `keys` are hexadecimal bytes. */
  readonly isHex?: boolean | undefined
}

/** The records with the same key bytes in one partition. One key has several spellings if its schema has changed. */
interface StoredKey {
  readonly key: string
  readonly base64: string
  readonly partition: number
  values: number
  lastOffset: number
  /** The last record is a tombstone. It may be aborted. */
  isDeleted: boolean
}

export interface ErasureEvidence extends TopicReaders {
  readonly target: Target
  readonly stored: readonly StoredKey[]
  /** Some keys of the topic could not be compared with the given text. */
  readonly hasOpaqueKeys: boolean
  readonly isCompacted: boolean
  /** The cluster link that copies the topic into this cluster. */
  readonly link: string | null
  readonly otherPlaces: readonly string[]
}

interface ErasureStep {
  readonly key: string
  readonly base64: string
  readonly partition: number
  /** The offset of a tombstone that follows all values of the key, or null to write one. */
  readonly tombstoneOffset: number | null
}

export interface Tombstone {
  readonly key: string
  readonly partition: number
  readonly offset: number
}

/** Each batch stays far below any `max.message.bytes` in use. */
const TOMBSTONES_PER_BATCH = 100
/** The last version that names topics. */
const PRODUCE_VERSION_MAX = 12

/** With a decoder, a key that has a schema is compared as JSON text. */
export const eraseKeysChange = (
  decoder: RecordDecoder | null,
): Change<KeyErasure, ErasureEvidence, readonly ErasureStep[], readonly Tombstone[]> => ({
  async read(client, input) {
    const { topic } = input
    const [view] = await existingTopics(client, [topic])
    const [found, configs, links, readers, otherPlaces] = await Promise.all([
      findKeys(client, input, decoder),
      describeConfigs(client, { type: ConfigResourceType.TOPIC, name: topic }),
      describeLinks(client).catch(nullIfFailed),
      topicReaders(client, [topic]),
      otherPlacesOf(client, topic),
    ])
    const isLinked = ({ name, state }: { name: string; state: string }): boolean => name === topic && state === 'linked'
    return {
      ...readers,
      ...found,
      otherPlaces,
      target: topicTarget(view!),
      isCompacted: configs.some(({ name, value }) => name === 'cleanup.policy' && value?.includes('compact')),
      link: links?.find(({ topics }) => topics.some(isLinked))?.name ?? null,
    }
  },

  plan(input, evidence) {
    const refusals = [...refusalsOf(input, evidence)]
    return {
      summary: `Erase ${counted(new Set(input.keys).size, 'key')} of topic ${input.topic}`,
      targets: [evidence.target],
      effects: refusals.length > 0 ? [] : effectsOf(input, evidence),
      unknown: evidence.unknown,
      refusals,
      steps: evidence.stored
        .map(({ values, lastOffset, isDeleted, ...step }) => {
          // The tombstone of a linked topic comes from its source. Elsewhere, a new one also covers an aborted one.
          const isWritten = values === 0 || (isDeleted && evidence.link !== null)
          return { ...step, tombstoneOffset: isWritten ? lastOffset : null }
        })
        .toSorted((one, other) => one.partition - other.partition || (one.base64 < other.base64 ? -1 : 1)),
    }
  },

  async apply(client, steps, { topic }) {
    const tombstones = steps.flatMap(({ key, partition, tombstoneOffset: offset }) =>
      offset === null ? [] : { key, partition, offset },
    )
    const due = steps.filter(({ tombstoneOffset }) => tombstoneOffset === null)
    for (const [partition, all] of Map.groupBy(due, (step) => step.partition)) {
      for (let start = 0; start < all.length; start += TOMBSTONES_PER_BATCH) {
        const batch = all.slice(start, start + TOMBSTONES_PER_BATCH)
        const baseOffset = await writeTombstones(client, topic, partition, batch)
        for (const [index, { key }] of batch.entries()) tombstones.push({ key, partition, offset: baseOffset + index })
      }
    }
    return tombstones
  },
})

/** The keys that have values. After a complete erasure, a producer has written them again. */
export async function keysWithValues(
  client: KafkaClient,
  input: KeyErasure,
  decoder: RecordDecoder | null,
): Promise<string[]> {
  const { stored } = await findKeys(client, input, decoder)
  return [...new Set(stored.flatMap(({ key, values }) => (values > 0 ? key : [])))]
}

async function findKeys(
  client: KafkaClient,
  { topic, keys, isHex }: KeyErasure,
  decoder: RecordDecoder | null,
): Promise<Pick<ErasureEvidence, 'stored' | 'hasOpaqueKeys'>> {
  const byBytes = new Map(keys.map((key) => [Buffer.from(key, isHex ? 'hex' : 'utf8').toString('latin1'), key]))
  const byJson = new Map(keys.flatMap((key) => jsonSpellingsOf(key).map((json) => [json, key] as const)))
  const stored = new Map<string, StoredKey>()
  let hasOpaqueKeys = false
  for await (const records of storedRecords(client, topic, { matches: ({ key }) => key !== null })) {
    for (const record of records) {
      const bytes = record.key!
      const text = bytes.toString('latin1')
      let key = byBytes.get(text)
      if (key === undefined && !isHex && (isBinaryText(text) || !isUtf8(bytes))) {
        const json = (await decoder?.decodePart(record, 'key'))?.json ?? null
        if (json === null) hasOpaqueKeys = true
        else key = byJson.get(canonicalJsonOf(json))
      }
      if (key === undefined) continue
      const { partition, offset: lastOffset } = record
      const first = { key, base64: bytes.toString('base64'), partition, values: 0, lastOffset, isDeleted: false }
      const one = stored.getOrInsert(`${partition} ${text}`, first)
      one.lastOffset = lastOffset
      one.isDeleted = record.value === null
      if (!one.isDeleted) one.values++
    }
  }
  return { stored: [...stored.values()], hasOpaqueKeys }
}

/** A key is the text of a JSON string, or any JSON value. */
function jsonSpellingsOf(key: string): string[] {
  return [JSON.stringify(key), ...(isJson(key) ? [canonicalJsonOf(key)] : [])]
}

/** A cluster cannot see the clusters that link to it, or the topics that applications derive. */
async function otherPlacesOf(client: KafkaClient, topic: string): Promise<string[]> {
  const [backup, trash] = await Promise.all([
    backupStatus(client).catch(nullIfFailed),
    listTrash(client).catch(nullIfFailed),
  ])
  const trashed = trash?.topics.filter(({ name }) => name === topic).length ?? 0
  return [
    ...(backup === null ? ['the backup, if there is one (its status could not be read)'] : []),
    ...((backup?.backup?.pointCount ?? 0) > 0
      ? [`the backup in ${backup!.bucket}, until its restore points expire (docs/operate/continuous-backup.md)`]
      : []),
    ...(trashed > 0 ? [`${counted(trashed, 'deleted topic')} of this name, until \`kavka topic purge ${topic}\``] : []),
    'any copies that consumers, exports or cluster links have made; run this command in a linked cluster too',
  ]
}

export function missingKeys(keys: readonly string[], found: readonly { readonly key: string }[]): string[] {
  return [...new Set(keys).difference(new Set(found.map(({ key }) => key)))]
}

function* refusalsOf({ topic, keys }: KeyErasure, evidence: ErasureEvidence): Iterable<Refusal> {
  const { stored, link } = evidence
  const missing = missingKeys(keys, stored)
  if (isInternalTopic(topic)) {
    yield { code: 'INVALID_TOPIC_EXCEPTION', text: `Cannot erase keys of ${topic}: it is an internal topic.` }
  } else if (!evidence.isCompacted) {
    const last = stored.map(({ partition, lastOffset }) => `offset ${lastOffset} of partition ${partition}`)
    const trim = last.length > 0 ? `, or run \`kavka topic trim\` past ${enumerated(last)}` : ''
    const text = `Topic ${topic} is not compacted, so a tombstone would erase nothing. Add compact to its cleanup.policy${trim}.`
    yield { code: 'POLICY_VIOLATION', text }
  } else if (link !== null && stored.some(({ isDeleted }) => !isDeleted)) {
    const text = `Topic ${topic} is read-only, because cluster link ${link} copies it. Erase the keys in the source first.`
    yield { code: 'POLICY_VIOLATION', text }
  } else if (missing.length > 0 && evidence.hasOpaqueKeys) {
    const text = `No key of topic ${topic} has the text ${enumerated(missing)}, but the topic has binary keys. Add --decode for keys with a schema, or give their bytes with --hex.`
    yield { code: 'INVALID_REQUEST', text }
  }
}

function effectsOf({ topic, keys }: KeyErasure, evidence: ErasureEvidence): Effect[] {
  const erasures = Array.from(
    Map.groupBy(
      evidence.stored.filter(({ values }) => values > 0),
      ({ key }) => key,
    ),
    ([key, places]): Effect => {
      const count = places.reduce((sum, { values }) => sum + values, 0)
      const partitions = [...new Set(places.map(({ partition }) => partition))].toSorted((a, b) => a - b)
      const text = `Erases ${counted(count, 'value')} of key ${key} in ${numbered('partition', partitions)}.`
      return { kind: 'erases', text, count }
    },
  )
  const missing = missingKeys(keys, evidence.stored)
  const notes = [
    ...(missing.length > 0 ? [`No record has the key ${enumerated(missing)}.`] : []),
    ...evidence.otherPlaces.map((place) => `Not erased: ${place}.`),
  ]
  return [...erasures, ...readerEffects(evidence, topic), ...notes.map((text) => ({ kind: 'affects', text }) as const)]
}

/** A retry can repeat a tombstone, which is harmless. */
async function writeTombstones(
  client: KafkaClient,
  topic: string,
  partition: number,
  steps: readonly ErasureStep[],
): Promise<number> {
  const timestamp = Math.floor(client.scheduler.wallMs())
  const records = buildBatch(
    steps.map(({ base64 }) => ({ timestamp, key: Buffer.from(base64, 'base64'), value: null })),
  )
  const topicData = [{ name: topic, partitionData: [{ index: partition, records }] }]
  const resultOf = ({ responses }: ProduceResponse) => responses[0]!.partitionResponses[0]!
  const response = await client.toLeader(
    { topic, partition },
    'Produce',
    { acks: -1, timeoutMs: client.config.requestTimeoutMs, topicData },
    { versionMax: PRODUCE_VERSION_MAX, errorOf: (answer) => resultOf(answer).errorCode },
  )
  throwUnlessNone(resultOf(response).errorCode, resultOf(response).errorMessage)
  return resultOf(response).baseOffset
}
