import { ClusterClient } from '../../support/client/cluster-client.ts'
import { HistoryRecorder } from '../history/recorder.ts'
import { ClusterView } from './cluster-view.ts'
import type { ClientProcess, WorkloadContext } from './client-process.ts'
import { EndWatcher } from './end-watcher.ts'
import { GroupMember } from './group-member.ts'
import { GroupReader } from './group-reader.ts'
import { IdempotentProducer } from './idempotent-producer.ts'
import { OffsetCommitter, OffsetReader } from './offset-register.ts'
import { QuorumWatcher } from './quorum-watcher.ts'
import { PlainProducer } from './plain-producer.ts'
import { Reader } from './reader.ts'
import { readFromStart, settleEverything } from './share-group.ts'
import { servedGroups } from './served-groups.ts'
import type { ServedGroups } from './served-groups.ts'
import { ShareMember } from './share-member.ts'

export interface WorkloadOptions {
  readonly bootstrap: string
  readonly topic: string
  readonly partitions: number
  readonly replicationFactor: number
  /** Average pause of each producer between two rounds. */
  readonly everyMs: number
  readonly topicConfigs: Readonly<Record<string, string>>
}

const REGISTER_GROUPS = 3
const MEMBERS = 3
/**
 * The number of members in each group with server-side assignment. In the group `changing`, some members occasionally
 * use the classic protocol, so that group migrates back and forth. The group `…-counts` is a Kafka Streams group.
 */
const READERS = 3
const SHARERS = 3
const SHARE_GROUP = 'sharers'
const FINAL_READ_MS_MAX = 120_000

/** All clients of a run: producers, consumers, offset and metadata watchers, offset committers and group members. */
export class Workload {
  readonly view: ClusterView
  readonly history: HistoryRecorder
  readonly errors: Map<string, number>
  readonly served: ServedGroups
  readonly #context: WorkloadContext
  readonly #options: WorkloadOptions
  readonly #processes: readonly ClientProcess[]
  #running: Promise<void> = Promise.resolve()
  #failure: unknown = null

  private constructor(
    options: WorkloadOptions,
    context: WorkloadContext,
    processes: readonly ClientProcess[],
    served: ServedGroups,
  ) {
    this.served = served
    this.#options = options
    this.#context = context
    this.#processes = processes
    this.view = context.view
    this.history = context.history
    this.errors = context.errors
  }

  static async start(
    options: WorkloadOptions,
    deps: { readonly nowMs: () => number; readonly random: () => number },
  ): Promise<Workload> {
    const history = new HistoryRecorder(deps.nowMs)
    const view = new ClusterView(options, history)
    const context: WorkloadContext = { view, history, ...deps, errors: new Map() }
    const client = new ClusterClient(options.bootstrap)
    try {
      await client.createTopic(options.topic, {
        partitions: options.partitions,
        replicationFactor: options.replicationFactor,
        configs: options.topicConfigs,
      })
      const served = await servedGroups(client)
      const workload = new Workload(options, context, await processesOf(options, context, client, served), served)
      view.start()
      workload.#running = Promise.all(workload.#processes.map((one) => one.run())).then(
        () => {},
        (error: unknown) => {
          workload.#failure = error
        },
      )
      return workload
    } finally {
      client.close()
    }
  }

  /** Rethrows the error of any client that stopped unexpectedly. */
  assertAlive(): void {
    if (this.#failure !== null) throw this.#failure
  }

  /** True when every partition has a leader and all its replicas in sync. */
  isInSync(): boolean {
    const partitions = this.view.partitions()
    if (partitions.length !== this.#options.partitions) return false
    return partitions.every(({ leader, isr }) => leader >= 0 && isr.length === this.#options.replicationFactor)
  }

  /** Returns true if all replicas are in sync and every partition has acknowledged a write sent after `sinceMs`. */
  isRecovered(sinceMs: number): boolean {
    return this.isInSync() && this.view.partitions().every(({ key }) => this.history.lastWriteMs(key) >= sinceMs)
  }

  async stop(): Promise<void> {
    for (const one of this.#processes) one.stop()
    await this.#running
    this.assertAlive()
  }

  /** Lists, for each group, the partitions that have had no confirmed owner since `sinceMs`. */
  unowned(sinceMs: number): string[] {
    const readers = this.#processes.filter((one) => one instanceof GroupReader)
    return [...Map.groupBy(readers, ({ group }) => group)].flatMap(([group, members]) => {
      const left = this.view
        .partitions()
        .filter(({ key }) => !members.some((member) => member.sureAtMs(key) >= sinceMs))
      return left.map(({ key }) => `${group}/${key}`)
    })
  }

  /**
   * Reads everything with new clients and drains the share group. Returns the partitions that did not finish in time.
   */
  async readEverything(ends: readonly number[]): Promise<string[]> {
    const deadlineMs = this.#context.nowMs() + FINAL_READ_MS_MAX
    const unread = await Promise.all(
      ends.map(async (end, partition) => {
        const reader = new Reader({ name: `final ${partition}`, partition, moves: 'tail', final: true }, this.#context)
        return (await reader.readTo(end, deadlineMs))
          ? []
          : [`${this.#options.topic}-${partition} stops at ${reader.position} of ${end}`]
      }),
    )
    for (const register of registersOf(this.#options)) {
      const reader = new OffsetReader(register, this.#context)
      for (let tries = 0; tries < 50 && !(await reader.read()); tries++);
    }
    if (!this.served.share) return unread.flat()
    return [
      ...unread.flat(),
      ...(await settleEverything({ bootstrap: this.#options.bootstrap, group: SHARE_GROUP }, ends, this.#context)),
    ]
  }
}

async function processesOf(
  options: WorkloadOptions,
  context: WorkloadContext,
  client: ClusterClient,
  served: ServedGroups,
): Promise<ClientProcess[]> {
  const { partitions, everyMs } = options
  const processes: ClientProcess[] = []
  for (let partition = 0; partition < partitions; partition++) {
    processes.push(
      new IdempotentProducer({ writer: partition * 2, partition, everyMs }, await client.producerId(), context),
      new PlainProducer({ writer: partition * 2 + 1, partition, everyMs }, context),
      new Reader({ name: `tail ${partition}`, partition, moves: 'tail' }, context),
      new Reader({ name: `anywhere ${partition}`, partition, moves: 'anywhere' }, context),
    )
  }
  for (const register of registersOf(options))
    processes.push(new OffsetCommitter(register, context), new OffsetReader(register, context))
  for (let member = 0; member < MEMBERS; member++)
    processes.push(new GroupMember({ group: 'members', name: `member ${member}`, partitions }, context))
  for (let reader = 0; reader < READERS; reader++) {
    processes.push(
      new GroupReader({ group: 'readers', name: `reader ${reader}`, partitions, speaks: 'consumer' }, context),
      new GroupReader({ group: 'changing', name: `changing ${reader}`, partitions, speaks: 'either' }, context),
    )
    if (served.streams)
      processes.push(
        new GroupReader(
          { group: `${options.topic}-counts`, name: `thread ${reader}`, partitions, speaks: 'streams' },
          context,
        ),
      )
  }
  if (served.share) await readFromStart({ bootstrap: options.bootstrap, group: SHARE_GROUP })
  for (let sharer = 0; served.share && sharer < SHARERS; sharer++) {
    processes.push(
      new ShareMember(
        { bootstrap: options.bootstrap, group: SHARE_GROUP, name: `sharer ${sharer}`, manner: 'fickle' },
        context,
      ),
    )
  }
  processes.push(new QuorumWatcher(context))
  processes.push(
    new EndWatcher({ name: 'ends 1', partitions }, context),
    new EndWatcher({ name: 'ends 2', partitions }, context),
  )
  return processes
}

function registersOf({ partitions }: WorkloadOptions): { group: string; partition: number }[] {
  return Array.from({ length: REGISTER_GROUPS }, (_, group) => ({
    group: `register-${group}`,
    partition: group % partitions,
  }))
}
