/** Resolves start positions: committed offsets first, then `auto.offset.reset`. */
import type { TopicPartition } from '@kavka/protocol'
import { listOffsets } from '../admin/list-offsets.ts'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { isRetriable } from '../cluster/retriable.ts'
import { ClientError } from '../errors.ts'
import type { AssignedPartition } from './assigned-partition.ts'
import { fetchCommitted } from '../group/committed-offsets.ts'
import type { ConsumerConfig } from '../config/consumer-keys.ts'
import { placeUncommitted } from './group-start.ts'
import type { GroupStartDeps } from './group-start.ts'
import { LATEST, resetTimestamp } from './offset-reset.ts'
import type { SubscribeOptions } from './subscribe-options.ts'

interface FinderDeps extends Pick<GroupStartDeps, 'commit'> {
  readonly ended: (error: Error | null) => void
}

/** Runs one lookup at a time, in the background. */
export class PositionFinder {
  options: SubscribeOptions = {}
  readonly #client: KafkaClient
  readonly #config: ConsumerConfig
  readonly #deps: FinderDeps
  #isFinding = false

  constructor(client: KafkaClient, config: ConsumerConfig, deps: FinderDeps) {
    this.#client = client
    this.#config = config
    this.#deps = deps
  }

  find(partitions: readonly AssignedPartition[]): void {
    if (this.#isFinding || partitions.every(({ position }) => position !== null)) return
    this.#isFinding = true
    const end = (error: Error | null): void => {
      this.#isFinding = false
      this.#deps.ended(error)
    }
    const { resetTime, neverSkips } = this.options
    const [client, config] = [this.#client, this.#config]
    const policyTime = resetTimestamp(config.autoOffsetReset, client.scheduler.wallMs())
    const timeOf = (partition: TopicPartition): number | null => resetTime?.(partition) ?? policyTime
    findPositions({ client, config, timeOf, commit: this.#deps.commit }, partitions, neverSkips).then(
      () => end(null),
      end,
    )
  }
}

/**
 * Sets the position of each partition that has no position yet and has a reachable leader. Rejects if there is no
 * committed offset and `auto.offset.reset` is `none`.
 */
async function findPositions(
  deps: GroupStartDeps,
  partitions: readonly AssignedPartition[],
  neverSkips: SubscribeOptions['neverSkips'],
): Promise<void> {
  const { client, config, timeOf } = deps
  await takeCommitted(
    client,
    config,
    partitions.filter(({ position, start }) => position === null && start === 'committed'),
  )
  if (neverSkips !== undefined && !(await placeUncommitted(deps, partitions)))
    return client.pause(client.config.retryBackoffMs)
  const missing = partitions.filter(({ position }) => position === null)
  if (missing.length === 0) return
  const queries = missing.map((one) => ({
    one,
    seeks: one.seeks,
    ...one.partition,
    time: typeof one.start === 'number' ? one.start : timeOf(one.partition),
  }))
  const stranded = queries.filter(({ time }) => time === null)
  if (stranded.length > 0) throw withoutOffset(stranded)
  const options = { isolationLevel: config.isolationLevel, isOnce: true }
  const responses = await listOffsets(
    client,
    queries.map((query) => ({ ...query, time: query.time! })),
    options,
  )
  const beyondEnd = responses
    .filter(({ value }) => value !== null && value.offset < 0)
    .map(({ item }) => ({ ...item, time: LATEST }))
  const errors: Error[] = []
  for (const { item, value, error } of [...responses, ...(await listOffsets(client, beyondEnd, options))]) {
    const { one, seeks } = item as unknown as { readonly one: AssignedPartition; readonly seeks: number }
    if (error === null && one.seeks === seeks && value!.offset >= 0) {
      const { restart } = one
      one.seek(value!.offset)
      if (restart !== null) neverSkips?.({ ...one.partition, ...restart, logStartOffset: value!.offset })
    }
    if (error === null) continue
    errors.push(error)
    one.lastError = error
    // The leader failed to respond and may have changed.
    if (client.cluster.trustedLeader(item) !== null) client.invalidateMetadata(item)
  }
  const final = errors.find((error) => !isRetriable(error))
  if (final !== undefined) throw final
  if (errors.length > 0) await client.pause(client.config.retryBackoffMs)
}

async function takeCommitted(
  client: KafkaClient,
  { groupId }: ConsumerConfig,
  partitions: readonly AssignedPartition[],
): Promise<void> {
  if (partitions.length === 0) return
  const asked = partitions.map((one) => ({ one, seeks: one.seeks }))
  const committed =
    groupId === null
      ? []
      : await fetchCommitted(
          client,
          groupId,
          partitions.map(({ partition }) => partition),
        )
  for (const { one, seeks } of asked) {
    const { topic, partition } = one.partition
    const found = committed.find((offset) => offset.topic === topic && offset.partition === partition)
    if (one.seeks !== seeks) continue
    if (found === undefined) one.start = 'policy'
    else one.seek(found.offset, found.leaderEpoch)
  }
}

function withoutOffset(partitions: readonly TopicPartition[]): ClientError {
  return new ClientError(
    `Undefined offset with no reset policy for partitions: [${partitions.map(({ topic, partition }) => `${topic}-${partition}`).join(', ')}]`,
  )
}
