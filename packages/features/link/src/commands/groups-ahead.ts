/**
 * A group can have committed more records than a failover keeps: it has read them in the source, or before an unclean
 * election in this cluster. It would skip the new records that get those offsets. Such groups move back while the
 * topics are still linked, because a later commit can refer to new records, and a repeated command could not tell.
 */
import { ClientError } from '@kavka/client'
import type { CommittedOffset, ListedGroup } from '@kavka/client'
import { safeOffsetAfter } from '@kavka/controller'
import type { LinkedTopic } from '@kavka/controller'
import { failure } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { linkFinding, topicPartitionName } from '@kavka/protocol'
import type { LinkFinding, Uuid } from '@kavka/protocol'
import { attempt, attemptEach } from '../attempts.ts'
import { partitionsOf } from '../link-metadata.ts'
import type { NamedPartition } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { byPartition, isShareGroup } from '../source/group-offsets.ts'
import { LocalOffsets } from '../sync/local-offsets.ts'
import type { Command } from './command.ts'
import { localGroups } from './rewound-groups.ts'
import type { LocalGroup } from './rewound-groups.ts'

/** The end of the records that the failover keeps, or null if the partition has no leader that responds. */
export type EndOf = (partition: NamedPartition) => number | null

/** A failover must work without the group coordinators. */
const TIMEOUT_MS = 3_000

export class GroupsAhead {
  readonly #command: Command
  readonly #topics: ReadonlyMap<string, LinkedTopic>
  readonly #groups: Result<readonly LocalGroup[], Error>
  /** The offsets that each idle group gets, by partition. A group leaves this map if its move fails. */
  readonly #moves = new Map<LocalGroup, ReadonlyMap<string, CommittedOffset>>()

  private constructor(command: Command, topics: readonly LinkedTopic[], groups: Result<LocalGroup[], Error>) {
    this.#command = command
    this.#topics = new Map(topics.map((topic) => [topic.name, topic]))
    this.#groups = groups
  }

  /** Call it before the ends are read, so that a group that follows the growing copy does not seem to be ahead. */
  static async read(command: Command, linked: readonly LinkedTopic[]): Promise<GroupsAhead> {
    const groups = await inTime(command.ports, async () =>
      linked.length === 0 ? [] : localGroups(command, linked.flatMap(partitionsOf), false),
    )
    return new GroupsAhead(command, linked, groups)
  }

  /** Empty if the coordinators have not responded. */
  get all(): readonly LocalGroup[] {
    return this.#groups.ok ? this.#groups.value : []
  }

  plan(endOf: EndOf): void {
    for (const local of this.all) {
      const writes = local.offsets.flatMap(({ committed, partition }) => {
        const offset = limitOf(partition, endOf) ?? Infinity
        if (committed.offset > offset) return { ...committed, offset, leaderEpoch: -1, metadata: '' }
        // A share group also remembers acknowledgments above its start offset, until that is written again.
        return isShareGroup(local.group) ? committed : []
      })
      if (!local.isActive && writes.length > 0) this.#moves.set(local, byPartition(writes))
    }
  }

  async move(linkId: Uuid): Promise<void> {
    const { ports, request, runnerOf, checkAwaited } = this.#command
    if (request.validateOnly || this.#moves.size === 0) return
    checkAwaited()
    const runnerPorts = await runnerOf(linkId).portsInTerm()
    // The wait ends when no write has succeeded for one timeout, however many groups there are.
    let lastMs = ports.scheduler.monotonicMs()
    const results = await attemptEach([...this.#moves], async ([local, writes]) => {
      if (ports.scheduler.monotonicMs() - lastMs >= TIMEOUT_MS) return false
      const written = await inTime(ports, () => this.#write(runnerPorts, local, writes))
      if (written.ok && written.value) lastMs = ports.scheduler.monotonicMs()
      return written.ok && written.value
    })
    for (const [[local], written] of results) if (!written.ok || !written.value) this.#moves.delete(local)
  }

  /** No later command can find these groups, so the lists are complete. */
  findings(endOf: EndOf): LinkFinding[] {
    if (!this.#groups.ok)
      return [
        linkFinding(
          'not-checked',
          'groups',
          `The local committed offsets were not checked, so a group that is ahead of the copy can skip new records. ${this.#groups.error.message}`,
        ),
      ]
    const [stuck, moved, unchecked, unreset] = [[], [], [], []] as [string[], string[], string[], string[]]
    for (const local of this.#groups.value) {
      const { groupId } = local.group
      const writes = this.#moves.get(local)
      const places = local.offsets.map(({ committed, partition }) => {
        const name = topicPartitionName(partition)
        const { offset } = writes?.get(name) ?? committed
        return { name, offset, isMoved: offset < committed.offset, limit: limitOf(partition, endOf) }
      })
      const ahead = places.filter(({ offset, limit }) => offset > (limit ?? Infinity))
      if (ahead.length > 0)
        stuck.push(`${groupId} to ${ahead.map(({ name, limit }) => `offset ${limit} of ${name}`).join(', ')}`)
      if (places.some(({ isMoved }) => isMoved)) moved.push(groupId)
      if (places.some(({ limit }) => limit === null)) unchecked.push(groupId)
      if (isShareGroup(local.group) && !local.isActive && places.length > 0 && writes === undefined)
        unreset.push(groupId)
    }
    const subject = 'These groups have committed records that this cluster lacks'
    const lists: [string, string][] = [
      [`${subject}, so they can skip new records. Stop their consumers, and reset them`, stuck.join('; ')],
      [
        `${subject}, so the failover moves them back to the end of the copy. Restart their consumers that assign their own partitions`,
        moved.join(', '),
      ],
      [
        'These groups have offsets in a partition whose leader did not respond. Start them only when it is writable. First reset those that are beyond the end of its copy, or they skip new records',
        unchecked.join(', '),
      ],
      [
        'Failed to write the start offsets of these share groups. After an unclean leader election in this cluster, set them with `kavka group seek`, or old acknowledgments can hide new records',
        unreset.join(', '),
      ],
    ]
    return lists.flatMap(([text, names]) =>
      names === '' ? [] : linkFinding('group-offsets', 'groups', `${text}: ${names}`),
    )
  }

  /** Returns false if the group has got members, or keeps changing. */
  async #write(ports: LinkPorts, local: LocalGroup, writes: ReadonlyMap<string, CommittedOffset>): Promise<boolean> {
    const former = byPartition(local.offsets.map(({ committed }) => committed))
    const scope = { topics: this.#topics, timeoutMs: TIMEOUT_MS }
    const written = await LocalOffsets.update(ports, local.group, scope, (offsets) =>
      offsets.flatMap((current) => {
        const name = topicPartitionName(current)
        return writes.has(name) ? (dueWrite(local.group, former.get(name)!, writes.get(name)!, current) ?? []) : []
      }),
    )
    return written !== null
  }
}

/** A commit, seek or copy since the plan stays, unless it leaves the group ahead. */
function dueWrite(group: ListedGroup, former: CommittedOffset, planned: CommittedOffset, current: CommittedOffset) {
  if (former.offset > planned.offset && current.offset > planned.offset) return planned
  return isShareGroup(group) ? current : null
}

/** No new record gets a lower offset. */
function limitOf(partition: NamedPartition, endOf: EndOf): number | null {
  const endOffset = endOf(partition)
  return endOffset === null ? null : safeOffsetAfter(partition, endOffset)
}

function inTime<Value>({ scheduler }: LinkPorts, call: () => Promise<Value>): Promise<Result<Value, Error>> {
  return new Promise((resolve, reject) => {
    const timer = scheduler.after(TIMEOUT_MS, () =>
      resolve(failure(new ClientError(`The group coordinators did not respond within ${TIMEOUT_MS} ms`))),
    )
    attempt(call)
      .finally(() => timer.cancel())
      .then(resolve, reject)
  })
}
