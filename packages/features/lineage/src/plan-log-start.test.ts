import { emptyImage, lineageOf } from '@kavka/controller'
import type { MetadataImage, PartitionLineage } from '@kavka/controller'
import { ZERO_UUID } from '@kavka/protocol'
import { STAGES } from './log-start.ts'
import type { LogStart, Stage } from './log-start.ts'
import { planLogStart } from './plan-log-start.ts'

const byId = (value: object, id: string = ZERO_UUID) => new Map([[id, value]])
const backup = (progress: [number, object][]) => ({
  restores: { topics: byId({ partitions: [{ startOffset: 10, endOffset: 20 }], progress: new Map(progress) }) },
})
const link = (
  isPending: boolean,
  state: object = { state: 'copying' },
  topicId: string = ZERO_UUID,
  replacedEpoch = 6,
) => {
  const reversal = { epoch: 1, endOffset: 7, earlier: [] }
  const history = { reversal, rewind: { epoch: 6, offset: 50, isPending }, replacedEpoch, rewoundEnds: [] }
  const partitions = new Map([[0, { topicId, copyEpoch: 3, startOffset: 5, groupStartOffset: 8, history, ...state }]])
  return { links: { byId: new Map(), topics: byId({ state: 'linked', partitions }, topicId) } }
}
const closing = { isComplete: true, logStartOffset: 15, endOffset: 40, lastEpoch: 4, restoreEpoch: 5, nextOffset: 42 }
const WRITABLE = { state: 'writable', cut: { offset: 50, gapEndOffset: null, nextOffset: 52 } }
const IMAGE_PARTS: Record<string, object> = {
  loading: backup([]),
  backup: backup([[0, { nextOffset: 30 }]]),
  trash: { restoredTopics: { byId: byId({ formerIds: ['former'], partitions: [closing] }) } },
  link: link(false),
  rewinding: link(true),
  cutover: link(false, WRITABLE),
  'early rewind': link(false, WRITABLE, ZERO_UUID, 4),
  'former link': link(true, undefined, 'former'),
}
/** Producer 7 has committed a transaction that spans the end of the tier. */
const spanningTransactions = [{ producerId: 7, producerEpoch: 0, isAborted: false }]
const TIER = { startOffset: 2, endOffset: 25, lastEpoch: 4, spanningTransactions }

function lineageWith(features: string): PartitionLineage {
  const parts = features.split(' + ').map((name) => IMAGE_PARTS[name])
  return lineageOf(Object.assign({}, emptyImage, ...parts) as MetadataImage, ZERO_UUID, 0)
}

/** A log with records has one leader epoch, and an open transaction of producer 7. */
type Log = [start: number, end: number, epoch?: number]

function plan(stages: readonly Stage[], features: string, [start, end, epoch]: Log, more: object = {}): string {
  const producer = { producerId: 7, producerEpoch: 0, currentTransactionStartOffset: start, lastSequence: 0 }
  const log = {
    logStartOffset: start,
    logEndOffset: end,
    latestEpoch: epoch ?? null,
    endOffsetForEpoch: () => null,
    activeProducers: start < end ? [producer] : [],
    producerCount: start < end ? 1 : 0,
    hasOpenTransaction: () => start < end,
    tiering: { producersWithoutMarker: () => [7] },
    cleaner: { isCompacted: features.includes('gaps'), awaitsSuccessorsBefore: () => features.includes('gaps') },
  }
  const uploaded = features.includes('tier') ? TIER : null
  const input = { occasion: {}, log, lineage: lineageWith(features), uploaded, done: {}, ...more }
  const steps = stages.flatMap((stage) => planLogStart(stage, input as unknown as LogStart))
  const words = steps.map((step) =>
    step.kind === 'fill' ? ['fill', step.offset, ...step.markers.map(({ outcome }) => outcome)] : Object.values(step),
  )
  return words.map((step) => step.join(' ')).join(', ')
}

test.each<[string, Log, string]>([
  ['loading', [0, 20, 4], 'advance-start 10'],
  ['backup', [10, 30, 4], 'advance-start 10, forget-producers 30, snapshot-producers 30'],
  ['trash', [0, 40, 4], 'forget-producers 42, close 40, advance-start 15'],
  ['trash', [0, 40, 3], 'forget-producers 42'],
  ['link', [0, 40, 4], ''],
  ['backup + trash', [10, 42, 5], 'advance-start 10, forget-producers 30, forget-producers 42, advance-start 15'],
  ['backup + cutover', [10, 60, 6], 'advance-start 10, forget-producers 30, forget-producers 52'],
  ['trash + cutover', [0, 60, 6], 'forget-producers 42, forget-producers 52, advance-start 15'],
])('%s: opening the log %j plans [%s]', (features, log, steps) => {
  expect(plan(STAGES.opened, features, log)).toBe(steps)
})

test.each([
  ['loading', 'backup', 'advance-start 10, forget-producers 30'],
  ['link', 'cutover', 'forget-producers 52, caught-up 52'],
  ['cutover', 'rewinding', 'forget-producers 0, caught-up 52'],
  ['link', 'rewinding', ''],
])('a change from %s to %s plans [%s]', (before, after, steps) => {
  const occasion = { kind: 'changed', before: lineageWith(before), isInIsr: true }
  expect(plan(STAGES.changed, after, [0, 52, 6], { occasion })).toBe(steps)
})

const ONLY_REPLICA = { occasion: { kind: 'new-epoch', replicaCount: 1 } }
const after = (stage: Stage) => ({ done: { [stage]: { offset: 50 } } })

test.each<[Stage, string, Log, string, object?]>([
  ['lost-successors', 'link + gaps', [9, 40, 4], 'restart 9 link-rewind'],
  ['rewind', 'link', [0, 60, 4], 'truncate 50 link-rewind'],
  ['rewind', 'link', [0, 60, 6], ''],
  ['rewind', 'link', [0, 60, 2], ''],
  ['rewind', 'link', [60, 60], ''],
  ['rewind', 'rewinding', [60, 60], 'restart 50 link-rewind'],
  ['rewind', 'cutover', [0, 60, 4], 'truncate 50 divergence'],
  ['rewind', 'cutover', [0, 40, 4], ''],
  ['rewind', 'cutover + early rewind', [0, 60, 4], 'truncate 50 divergence'],
  ['rewind', 'cutover + early rewind', [0, 60, 4], '', ONLY_REPLICA],
  ['rewind', 'cutover', [0, 60, 1], 'truncate 7 link-rewind', ONLY_REPLICA],
  ['rewind', 'trash + former link', [0, 60, 4], ''],
  ['rewound', 'rewinding + gaps', [0, 50, 4], 'forget-missing-tail 50, lower-high-watermark 0', after('rewind')],
  ['rewound', 'link + gaps', [0, 50, 4], '', after('rewind')],
  ['copy-start', 'loading', [0, 0], 'restart 10 out-of-range'],
  ['copy-start', 'link', [0, 0], 'restart 5 out-of-range'],
  ['missed-rewind', 'link', [25, 25], 'restart 8 link-rewind'],
  ['missed-rewind', 'link + tier', [25, 25], ''],
  ['uploaded', 'tier', [0, 30, 4], ''],
  ['uploaded', 'backup + tier', [10, 20, 4], 'skip-uploaded 25 25'],
  ['uploaded', 'trash + tier', [0, 30, 3], 'skip-uploaded 25 2'],
  ['start', 'backup', [0, 0], 'fill 10'],
  ['start', 'backup + trash', [10, 12, 4], 'fill 15 abort'],
  ['cutover', 'cutover', [0, 30, 4], 'fill 51 abort'],
  ['cutover', 'cutover + tier', [0, 30, 4], 'fill 51 commit'],
  ['deletion', 'link', [5, 7, 4], 'advance-start 7'],
  ['deletion', 'link + tier', [5, 30, 4], ''],
  ['deletion', 'trash + former link', [5, 30, 4], ''],
  ['orphans', 'cutover', [0, 60, 6], 'forget-producers 52'],
  ['markers', 'cutover', [0, 52, 6], 'fill 52 abort'],
  ['markers', 'cutover', [0, 60, 6], ''],
  ['markers', 'tier', [0, 30, 4], 'fill 30 commit'],
  ['markers', 'tier', [25, 30, 3], '', after('uploaded')],
  ['markers', 'link + tier', [0, 30, 4], ''],
])('stage %s with %s and the log %j plans [%s]', (...[stage, features, log, steps, more]) => {
  expect(plan([stage], features, log, more)).toBe(steps)
})
