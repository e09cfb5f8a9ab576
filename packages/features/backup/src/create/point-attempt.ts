/**
 * One attempt of the runner to create the next point. Nothing that it writes counts before the controller commits it.
 */
import { success } from '@kavka/kernel'
import { clusterSettingsOf } from '@kavka/controller'
import type { BackupPoint, MetadataImage } from '@kavka/controller'
import { ErrorCode, errorName, TRANSACTION_STATE_TOPIC } from '@kavka/protocol'
import type { BackupStepResponse, NodeId, Uuid } from '@kavka/protocol'
import { LAYOUT_VERSION, newAttempt } from '@kavka/tiering'
import { allDone, DONE, problem, updateBackup } from '../backup-context.ts'
import type { BackupContext, Work } from '../backup-context.ts'
import type { BackedUpLog, PointContent } from '../stored/point-content.ts'
import type { StoredBackup } from '../stored/stored-backup.ts'
import { pinAll } from './consistent-cut.ts'
import type { SendStep } from './consistent-cut.ts'
import { excludedIn, isExcluded, topicsInScope } from './point-scope.ts'
import { carryForward, staleSummary } from './stale-partitions.ts'
import type { Predecessor, Unavailable } from './stale-partitions.ts'

interface AttemptOptions {
  readonly stored: StoredBackup
  readonly sequence: number
  /** The logs of the point before `sequence`, or none for a full upload. */
  readonly previous: readonly BackedUpLog[]
  readonly predecessor: Predecessor
  readonly holdMs: number
}

type Uploaded = Pick<BackupStepResponse, 'isComplete' | 'errorMessage' | 'logs' | 'unavailable'>

export class PointAttempt {
  readonly #context: BackupContext
  readonly #options: AttemptOptions
  readonly #image: MetadataImage
  readonly #attempt: string
  readonly #excludedIds: ReadonlySet<Uuid>

  constructor(context: BackupContext, options: AttemptOptions) {
    this.#context = context
    this.#options = options
    this.#image = context.image()
    this.#attempt = newAttempt(options.sequence, context.random).manifestAttempt
    const excluded = [...this.#image.topics.byId.values()].filter(({ name }) => isExcluded(context.config(), name))
    this.#excludedIds = new Set(excluded.map(({ id }) => id))
  }

  /** Can succeed with an incomplete point, and can fail after it has committed one. */
  async run(): Work {
    const partitions = topicsInScope(this.#image, this.#excludedIds).flatMap(({ name: topic, partitions: all }) =>
      all.map(({ partition, leader }) => ({ topic, partition, leader })),
    )
    const offline = partitions.flatMap(({ leader, ...one }) => (leader === null ? [{ ...one, cause: 'offline' }] : []))
    const leaders = [...new Set(partitions.flatMap(({ leader }) => leader ?? []))]
    const created = await this.#create(leaders, offline)
    for (const brokerId of leaders) void this.#send(brokerId, { step: 'cancel' })
    return created
  }

  async #create(leaders: readonly NodeId[], offline: readonly Unavailable[]): Work {
    const context = this.#context
    const { stored, sequence, holdMs, predecessor } = this.#options
    const excludedIds = this.#excludedIds
    const prepare = { step: 'prepare', allowsStale: true, excludedTopicIds: [...excludedIds] }
    const prepared = await allDone(leaders.map((brokerId) => this.#send(brokerId, prepare)))
    if (!prepared.ok) return prepared
    const timeMs = Math.floor(context.calendar.wallMs())
    const pinned = await pinAll(context, this.#image, { leaders, send: this.#send, holdMs, excludedIds })
    if (!pinned.ok) return pinned
    const { image, topics } = pinned.value
    const uploads = await Promise.all(leaders.map((brokerId) => this.#upload(brokerId)))
    const reported = uploads.flatMap((upload) => upload.unavailable)
    const unavailable = [
      ...offline,
      ...reported.toSorted((a, b) => Number(a.cause === 'markers') - Number(b.cause === 'markers')),
    ]
    const stale = await carryForward(image, unavailable, predecessor, { sequence, timeMs })
    if (!stale.ok) return stale
    const { logs: carried, stalePartitions } = stale.value
    const logs = [...uploads.flatMap((upload) => upload.logs), ...carried].filter(
      ({ topicId }) => !excludedIds.has(topicId),
    )
    const error = uploads.find(({ errorMessage }) => errorMessage !== null)?.errorMessage ?? null
    if (error !== null && !logs.some(({ manifestVersion }) => manifestVersion === sequence)) return problem(error)
    const point: BackupPoint = {
      sequence,
      attempt: this.#attempt,
      timeMs,
      isComplete: uploads.every(({ isComplete }) => isComplete),
      topics: topics.filter(({ isInternal }) => !isInternal).length,
      sizeBytes: logs.reduce((sum, { sizeBytes, tier }) => sum + sizeBytes + (tier?.sizeBytes ?? 0), 0),
      stale: staleSummary(stalePartitions),
    }
    const { backupId } = stored
    const content: PointContent = {
      layout: LAYOUT_VERSION,
      clusterId: context.clusterId,
      backupId,
      nextProducerId: image.nextProducerId,
      ...clusterSettingsOf(image),
      topics: topics.filter(({ name }) => name !== TRANSACTION_STATE_TOPIC),
      transactionLog: topics.find(({ name }) => name === TRANSACTION_STATE_TOPIC) ?? null,
      logs,
      stalePartitions,
      ...excludedIn(image, excludedIds),
    }
    const written = await stored.putJson(stored.pointKey(point), content)
    const committed = written.ok ? await updateBackup(context, { ...point, backupId, action: 'add-point' }) : written
    return !committed.ok ? committed : error === null ? DONE : problem(error)
  }

  /** The partitions of a broker that fails keep their previous entries. */
  async #upload(brokerId: NodeId): Promise<Uploaded> {
    const { byId } = this.#image.topics
    const logs = this.#options.previous.filter(
      (log) => byId.get(log.topicId)?.partitions[log.partition]?.leader === brokerId,
    )
    let response = await this.#send(brokerId, { step: 'upload', logs })
    while (response.ok && response.value.isPending) response = await this.#send(brokerId, { step: 'upload' })
    return response.ok
      ? response.value
      : { isComplete: false, errorMessage: response.error.message, logs, unavailable: [] }
  }

  readonly #send: SendStep = async (brokerId, step) => {
    const { nodeId: runnerId, sendStep } = this.#context
    const { sequence } = this.#options
    const unused = {
      step: '',
      holdMs: 0,
      topic: null,
      exceptTopic: null,
      logs: [],
      allowsStale: false,
      excludedTopicIds: [],
    }
    const request = {
      ...unused,
      ...step,
      runnerId,
      sequence,
      attempt: this.#attempt,
      metadataOffset: this.#image.offset,
    }
    const response = await sendStep(brokerId, request)
    if (response === null) return problem(`Broker ${brokerId} did not respond`)
    const { errorCode, errorMessage } = response
    if (errorCode === ErrorCode.NONE) return success(response)
    return problem(errorMessage ?? `Broker ${brokerId} returned ${errorName(errorCode)}`)
  }
}
