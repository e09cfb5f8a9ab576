/** The change of `kavka topic import` and `kavka topic copy`. An instance serves one run. */
import { Producer } from '@kavka/client'
import type { ClientProperties, KafkaClient, NewTopic, TopicView } from '@kavka/client'
import { counted, topicTarget } from '@kavka/operations'
import type { Change, Effect, Plan, Refusal } from '@kavka/operations'
import {
  commitProgress,
  limitOf,
  ProgressConflict,
  readProgress,
  RecordTranslator,
  surveyOf,
  targetProblems,
  TombstoneRouter,
  writeRecords,
} from '@kavka/records'
import type {
  MissingSchema,
  Survey,
  TargetTopic,
  TransferChoices,
  TransferSource,
  TranslatorOptions,
} from '@kavka/records'
import { RETRY_NOTICES } from '../../session/retry-notices.ts'
import { UsageError } from '../../usage-error.ts'
import { ProgressLine } from './progress-line.ts'
import { accessRefusals, existingTarget, newTarget, targetView } from './target-topic.ts'

export interface TransferInput extends TransferChoices {
  readonly summary: string
  readonly topic: string
  readonly create?: boolean
  /** For a new topic. */
  readonly configs: Readonly<Record<string, string>>
  readonly again?: boolean
}

export interface TransferResult {
  readonly records: number
  readonly isFinished: boolean
  /** Whether the records of an earlier run were skipped. */
  readonly isResumed: boolean
}

interface Surveyed {
  readonly stored: string | null
  readonly startsOver: boolean
  readonly isResumed: boolean
  readonly survey: Survey
  readonly translator: RecordTranslator
}

type Evidence =
  | { readonly refusals: readonly Refusal[] }
  | (Surveyed & {
      readonly view: TopicView | null
      readonly target: TargetTopic
      readonly missing: readonly MissingSchema[]
      readonly nowMs: number
    })

type Steps = { readonly newTopic: NewTopic | null; readonly records: number; readonly batchBytes: number } | null

const BATCH_BYTES = 262_144
const NEW_TOPIC_WAIT_MS = 30_000

export class TransferChange implements Change<TransferInput, Evidence, Steps, TransferResult> {
  readonly #source: TransferSource
  readonly #schemas: TranslatorOptions
  readonly #properties: ClientProperties
  #surveyed: Surveyed | null = null

  constructor(source: TransferSource, schemas: TranslatorOptions, producerProperties: ClientProperties) {
    this.#source = source
    this.#schemas = schemas
    this.#properties = producerProperties
  }

  async read(client: KafkaClient, input: TransferInput): Promise<Evidence> {
    const { topic: name } = input
    const view = await targetView(client, name)
    if (view === null && input.create !== true) {
      const text = `Topic ${name} does not exist. To create it with the partitions of the source, add --create.`
      return { refusals: [{ code: 'UNKNOWN_TOPIC_OR_PARTITION', text }] }
    }
    const refusals = view === null ? [] : await accessRefusals(client, view)
    if (refusals.length > 0) return { refusals }
    const stored = view && (await readProgress(client, this.#source.progressId(name), view))
    try {
      if (this.#surveyed?.stored !== stored) this.#surveyed = await this.#survey(stored, input.again === true)
    } catch (error) {
      if (!(error instanceof ProgressConflict)) throw error
      return { refusals: [{ code: 'INVALID_REQUEST', text: error.message, allowedBy: 'again' }] }
    }
    const surveyed = this.#surveyed!
    const target = await (view === null
      ? newTarget(client, newTopicOf(input, surveyed.survey), true)
      : existingTarget(client, view))
    const missing = await surveyed.translator.missingSchemas()
    return { ...surveyed, view, target, missing, nowMs: client.scheduler.wallMs() }
  }

  plan(input: TransferInput, evidence: Evidence): Plan<TransferInput, Steps> {
    const { summary, topic } = input
    if ('refusals' in evidence) return { summary, targets: [], effects: [], unknown: [], ...evidence, steps: null }
    const { view, target, survey, missing } = evidence
    const { records } = survey
    const effects: Effect[] = missing.map(({ subject }) => ({
      kind: 'creates',
      text: `Registers a schema under ${subject}.`,
    }))
    if (view === null)
      effects.push({ kind: 'creates', text: `Creates topic ${topic} with ${target.partitions} partitions.` })
    if (evidence.isResumed) effects.push({ kind: 'affects', text: 'Skips the records that an earlier run wrote.' })
    if (records > 0) {
      const kind = evidence.startsOver ? 'repeats' : 'changes'
      effects.push({ kind, text: `Writes ${counted(records, 'record')} to topic ${topic}.`, count: records })
    }
    const incompatible = missing.flatMap(({ subject, incompatibilities }) =>
      incompatibilities.map((reason): Refusal => ({
        code: 'INVALID_RECORD',
        text: `A schema of the records is incompatible with subject ${subject}: ${reason}`,
      })),
    )
    // The producer estimates sizes, so a batch stays well below the limit.
    const batchBytes = Math.min(BATCH_BYTES, Math.floor(limitOf(target, 'max.message.bytes') / 2))
    return {
      summary,
      targets: view === null ? [] : [topicTarget(view)],
      effects,
      unknown: [],
      refusals: [...targetProblems(target, survey, input, evidence.nowMs), ...incompatible],
      steps: { newTopic: view === null ? newTopicOf(input, survey) : null, records, batchBytes },
    }
  }

  async apply(client: KafkaClient, steps: Steps, input: TransferInput): Promise<TransferResult> {
    const { stored, startsOver, isResumed, translator, survey } = this.#surveyed!
    const groupId = this.#source.progressId(input.topic)
    const properties = {
      'batch.size': String(steps!.batchBytes),
      'max.request.size': String(2 ** 30),
      ...this.#properties,
      'transactional.id': groupId,
    }
    const producer = new Producer(properties, { ...RETRY_NOTICES, createsTopics: false })
    const stop = new AbortController()
    const interrupt = (): void => stop.abort()
    try {
      // This fences an earlier run, and aborts its open transaction.
      await producer.initTransactions()
      await translator.registerSchemas()
      if (steps!.newTopic !== null) await newTarget(client, steps!.newTopic, false)
      const topic = await visibleTopic(client, input.topic)
      if ((await readProgress(client, groupId, topic, true)) !== stored)
        throw new UsageError(`kavka: another run has written to ${input.topic} meanwhile; run the command again`)
      const isRouted = survey.tombstones > 0 && (input.repartition === true || survey.bytes.has(-1))
      const router = isRouted ? await TombstoneRouter.open(client, input.topic, null) : null
      // A missing permission on the group must fail before the first record.
      producer.beginTransaction()
      await commitProgress(producer, groupId, topic, stored)
      for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, interrupt)
      using progress = new ProgressLine('Wrote')
      const pass = this.#source.open(stored, { startsOver, needsSchemas: false })
      const options = { ...input, topic, groupId, router, signal: stop.signal, onProgress: progress.update }
      return { ...(await writeRecords(producer, pass, translator, options)), isResumed }
    } finally {
      for (const signal of ['SIGINT', 'SIGTERM'] as const) process.off(signal, interrupt)
      producer.abort()
    }
  }

  /** `--again` still resumes an interrupted run, so that repeating a command never duplicates its own records. */
  async #survey(stored: string | null, again: boolean, startsOver = false): Promise<Surveyed> {
    const translator = new RecordTranslator(this.#schemas)
    const pass = this.#source.open(stored, { startsOver, needsSchemas: !this.#schemas.keepsSchemaIds })
    const isCompressed = (this.#properties['compression.type'] ?? 'none') !== 'none'
    using progress = new ProgressLine('Checked')
    const survey = await surveyOf(pass, translator, { isCompressed, onProgress: progress.update }).catch(
      (error: unknown) => (again && error instanceof ProgressConflict ? null : Promise.reject(error as Error)),
    )
    if (survey === null || (again && pass.earlierRun() === 'finished')) return this.#survey(stored, false, true)
    return { stored, startsOver, isResumed: pass.earlierRun() !== 'none', survey, translator }
  }
}

function newTopicOf({ topic: name, configs }: TransferInput, { sourcePartitions, bytes }: Survey): NewTopic {
  const highest = bytes.keys().reduce((a, b) => Math.max(a, b), -1)
  return { name, partitions: sourcePartitions ?? (highest < 0 ? undefined : highest + 1), configs }
}

/** A new topic reaches the brokers shortly after the controller has created it. */
async function visibleTopic(client: KafkaClient, name: string): Promise<TopicView> {
  for (const endMs = client.scheduler.monotonicMs() + NEW_TOPIC_WAIT_MS; client.scheduler.monotonicMs() < endMs;) {
    await client.refresh([name])
    const view = client.cluster.topic(name)
    if (view !== null) return view
    await client.pause(50)
  }
  throw new UsageError(`kavka: the brokers do not know topic ${name}; run the command again`)
}
