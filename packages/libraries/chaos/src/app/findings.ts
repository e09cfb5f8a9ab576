/** Explains lost, stalled and duplicated records from what the brokers saw. */
import type { AppOptions } from './app-options.ts'
import { adviceFor } from './client-advice.ts'
import type { Clients } from './seen-clients.ts'
import type { AffectedRecord, Tally } from './workload.ts'

const CAUSES = {
  'early-commit': {
    what: 'the program committed offsets before it had finished processing',
    fix: ({ consumer }) =>
      `Commit an offset only after its output is stored or acknowledged. ${adviceFor(consumer, ({ commit }) => commit)}`,
  },
  'weak-acks': {
    what: 'the producer does not wait for replication',
    fix: ({ producer }) => adviceFor(producer, ({ acks }) => acks),
  },
  'ignored-write-error': {
    what: 'a write failed, and the program continued without it',
    fix: ({ producer }) =>
      `Keep retries enabled. ${adviceFor(producer, ({ writeErrors }) => writeErrors)} If a write fails, exit without committing.`,
  },
  'new-group': {
    what: 'the program joined a different consumer group at each start',
    fix: ({ consumer }) =>
      adviceFor(consumer, ({ groupId, fromStart }) => `use a fixed ${groupId}, and set ${fromStart}`),
  },
  'no-commits': {
    what: 'the program commits no offsets, and did not resume where it had stopped',
    fix: ({ consumer }) =>
      `Commit the offset of each processed record. ${adviceFor(consumer, ({ fromStart }) => `set ${fromStart}`)}`,
  },
  'skipped-records': {
    what: 'the program moved past records without processing them',
    fix: 'Resume from the committed offset, and commit only processed records. Finish buffered records before a rebalance or after an error.',
  },
  'poison-record': {
    what: 'a malformed record blocks the program',
    fix: 'Catch the parse error, write the record to a dead-letter queue (DLQ), and commit its offset.',
  },
  'crash-loop': {
    what: 'the program exits after every restart',
    fix: "Find the error in the program's output. A restart must tolerate records that were already processed.",
  },
  'no-progress': {
    what: 'the program keeps running but makes no progress',
    fix: 'Retry after an error, or exit so that a supervisor restarts the program. If it is only slow, raise --timeout.',
  },
  'producer-retry': {
    what: 'the producer repeated a write that the broker had already stored',
    fix: ({ producer }) => `${adviceFor(producer, ({ idempotence }) => idempotence)} Leave retries to the client.`,
  },
  redelivery: {
    what: 'the program processed uncommitted records again, as at-least-once delivery allows',
    fix: 'Make the processing idempotent, for example with a unique key, or write the output and the offsets in one transaction.',
  },
} satisfies Record<string, { what: string; fix: string | ((clients: Clients) => string) }>

type Cause = keyof typeof CAUSES
type Kind = 'lost' | 'stalled' | 'duplicated'

export interface Finding {
  readonly kind: Kind
  readonly cause: Cause
  /** Whether the finding fails the run. */
  readonly fails: boolean
  readonly summary: string
  readonly ids: readonly string[]
  readonly evidence: string
  readonly fix: string
}

export interface Circumstances extends Pick<AppOptions, 'input' | 'exactlyOnce'> {
  readonly experiment: string
  readonly clients: Clients
  /** Whether the program joined a group after the fault that it had not used before. */
  readonly hasNewGroup: boolean
}

export function findingsOf(tally: Tally, circumstances: Circumstances): Finding[] {
  return (['lost', 'stalled', 'duplicated'] as const).flatMap((kind) => {
    const records = tally[kind]
    // The brokers know most about a record whose output reached them.
    const example = records.find(({ writes }) => writes.length > 0) ?? records[0]
    if (example === undefined) return []
    const cause = causeOf(kind, example, tally, circumstances)
    const { what, fix } = CAUSES[cause]
    const subject = records.length === 1 ? '1 record was' : `${records.length} records were`
    return {
      kind,
      cause,
      fails: kind !== 'duplicated' || circumstances.exactlyOnce,
      summary: `${subject} ${kind === 'stalled' ? 'not processed' : kind}: ${what}.`,
      ids: records.map(({ id }) => id),
      evidence: [
        kind === 'duplicated' ? null : inputEvidence(example, circumstances),
        outputEvidence(kind, example),
        example.isMasked ? 'The ID is in the output only because the program wrote it more than once.' : null,
        kind === 'stalled' && tally.crash !== null ? `The program repeatedly ${tally.crash}.` : null,
      ]
        .filter((sentence) => sentence !== null)
        .join(' '),
      fix: typeof fix === 'string' ? fix : fix(circumstances.clients),
    }
  })
}

function causeOf(kind: Kind, { writes, input }: AffectedRecord, { crash }: Tally, circumstances: Circumstances): Cause {
  const { experiment, hasNewGroup } = circumstances
  if (kind === 'stalled') {
    if (experiment === 'malformed-record') return 'poison-record'
    return crash === null ? 'no-progress' : 'crash-loop'
  }
  if (kind === 'duplicated') {
    if (input === null || writes.some((write) => !write.isAcknowledged && !write.isIdempotent)) return 'producer-retry'
    return hasNewGroup ? 'new-group' : 'redelivery'
  }
  if (writes.some(({ isAcknowledged, acks }) => isAcknowledged && acks !== -1)) return 'weak-acks'
  const durable = writes.find(({ isAcknowledged }) => isAcknowledged)
  if (durable !== undefined)
    throw new Error(
      `A record that was acknowledged with acks=all is not readable in ${durable.topic}-${durable.partition}. Check whether the program deletes records or leaves a transaction open.`,
    )
  if (hasNewGroup) return 'new-group'
  if (experiment === 'kill-after-commit') return 'early-commit'
  // The program died with its writes, so it had no error to handle.
  if (experiment === 'kill-before-commit') return input?.committed === null ? 'no-commits' : 'skipped-records'
  return writes.length > 0 ? 'ignored-write-error' : 'skipped-records'
}

function inputEvidence({ id, input }: AffectedRecord, circumstances: Circumstances): string | null {
  if (input === null) return null
  const committed = input.committed === null ? 'no offset is committed' : `the committed offset is ${input.committed}`
  return `Record ${id} is at offset ${input.offset} of ${circumstances.input}-${input.partition}, and ${committed}.`
}

function outputEvidence(kind: Kind, { id, writes }: AffectedRecord): string {
  const write = writes.find(({ isAcknowledged }) => isAcknowledged) ?? writes[0]
  if (write === undefined)
    return kind === 'duplicated' ? `The --check command prints ${id} repeatedly.` : 'Its ID is missing from an output.'
  const { nodeId, topic, partition, acks, isAcknowledged, isIdempotent } = write
  if (kind === 'duplicated')
    return `The program sent ${id} to ${topic} ${writes.length} times, ${isIdempotent ? 'with' : 'without'} idempotence.`
  if (!isAcknowledged) return `The write to ${topic}-${partition} was never acknowledged.`
  if (acks === 0) return `The write to ${topic}-${partition} used acks=0, so the program could not notice its failure.`
  return `Broker ${nodeId} acknowledged the write to ${topic}-${partition} with acks=${acks}, but the leader does not have it.`
}
