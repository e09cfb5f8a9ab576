/** The runner's periodic work for one term of a link. Only new topics wait for another subject. */
import { BrokerError, ClientClosedError } from '@kavka/client'
import { isCurrentTerm, newTerm } from '@kavka/controller'
import { ErrorCode, uuidFromBytes, ZERO_UUID } from '@kavka/protocol'
import type { LinkProblem, LinkRecord, LinkSync } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import { changeLink } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { PartialSourceError } from '../source/broker-poll.ts'
import { brokersToStore } from '../source/known-brokers.ts'
import { isClusterDenial, mayHideGroups } from '../source/permissions.ts'
import { Source } from '../source/source.ts'
import { StallDetector } from '../source/stalled-metadata.ts'
import { SourceWatch } from './source-watch.ts'
import { AbsentTopics } from '../sync/absent-topics.ts'
import { Ledger, MarkedNames } from '../sync/ledger.ts'
import { PROBLEMS_MAX, StoredFailures } from '../sync/stored-failures.ts'
import { syncAcls, syncQuotas } from '../sync/sync-access.ts'
import { GroupSync } from '../sync/sync-groups.ts'
import { syncTopics } from '../sync/sync-topics.ts'
import { UserSync } from '../sync/sync-users.ts'
import { UnseenTopics } from '../sync/unseen-topics.ts'
import { refuseLoop, storeUpstreams } from '../sync/upstreams.ts'

const SUBJECTS = ['topics', 'groups', 'acls', 'quotas', 'metadata'] as const
type Subject = (typeof SUBJECTS)[number]

const INTERVAL_MS = 5_000
const STALLED =
  'The copy can lack topics, partitions, records and groups, and can have outdated committed offsets, settings, ACLs and quotas'
const DENIED: Record<Exclude<Subject, 'metadata'>, string> = {
  topics: 'Describe on the topics in the source',
  groups: 'Describe on the source cluster',
  acls: 'Describe on the source cluster. Grant it, or use --no-acls',
  quotas: 'DescribeConfigs on the source cluster. Grant it, or use --no-quotas',
}

export class LinkRunner {
  readonly link: LinkRecord
  readonly source: Source
  readonly groups: GroupSync
  readonly unseen: UnseenTopics
  readonly watch: SourceWatch
  readonly #ports: Required<LinkPorts>
  readonly #absent: AbsentTopics
  readonly #users: UserSync
  readonly #brokers: Ledger<'broker'>
  readonly #failed: MarkedNames
  readonly #failures: StoredFailures
  readonly #stalls = new StallDetector()
  readonly #tasks = new Map(
    SUBJECTS.map((subject) => [
      subject,
      { dueMs: -Infinity, last: Promise.resolve<LinkProblem[]>([]), problems: [] as LinkProblem[] },
    ]),
  )
  #hasTerm = false
  #isClosed = false

  constructor(broker: LinkPorts, link: LinkRecord) {
    const ports = { ...broker, term: uuidFromBytes(Buffer.from(broker.random.bytes(16))) }
    this.#ports = ports
    this.link = link
    this.source = new Source(ports, link)
    this.groups = new GroupSync(ports)
    this.watch = new SourceWatch(broker, link)
    this.unseen = new UnseenTopics(ports, link)
    this.#brokers = new Ledger(ports, link, 'broker')
    this.#users = new UserSync(ports, link)
    this.#absent = new AbsentTopics(ports, link)
    this.#failed = new MarkedNames(ports, link, 'failed-subject')
    this.#failures = new StoredFailures(ports, link)
  }

  get report(): LinkSync {
    const { groups, readMs, differentSettings } = this.groups
    const problems = [...this.#tasks.values()].flatMap((task) => task.problems.slice(0, PROBLEMS_MAX))
    const absent = this.#absent.problems(this.#tasks.get('topics')!.problems).slice(0, PROBLEMS_MAX)
    const unreachable = problems.find(({ subject }) => subject === 'source')
    const watched = this.watch.report
    return {
      ...watched,
      groups: groups.map(({ behind: _behind, ...group }) => group),
      groupsAgeMs: readMs === null ? null : Math.round(this.#ports.scheduler.monotonicMs() - readMs),
      uncommittedGroups: this.groups.uncommitted,
      hiddenTopicNames: this.unseen.names,
      mayHideGroups: this.#failed.has('groups'),
      differentSettings: Array.from(differentSettings, ([groupId, names]) => ({ groupId, names })),
      missingUsers: this.#users.missing,
      findings: [...this.#users.findings, ...watched.findings],
      problems: [
        ...absent,
        ...this.#failures.except(problems),
        ...problems.filter((one) => one.subject !== 'source' || one === unreachable),
      ],
    }
  }

  /** Whether the last round that reached the source, on any broker, had a problem with the ACLs. */
  get hasIncompleteAcls(): boolean {
    return this.link.copiesAcls && this.#failed.has('acls')
  }

  /** A stalled broker may never see the metadata in which another one was the runner. */
  get isOutdated(): boolean {
    const { linkId, version } = this.link
    const { links } = this.#ports.image()
    return this.#hasTerm ? !isCurrentTerm(links, linkId, this.#ports.term) : links.byId.get(linkId)?.version !== version
  }

  tick(): void {
    this.watch.tick()
    if (this.link.state !== 'active') return
    for (const [subject, { dueMs }] of this.#tasks)
      if (this.#ports.scheduler.monotonicMs() >= dueMs) void this.sync(subject)
  }

  /**
   * Runs a round after the one in flight, which could otherwise write older values later. `topics` are about to be
   * promoted (for groups) or created (for ACLs).
   */
  sync(subject: Subject, topics: ReadonlySet<string> = new Set()): Promise<LinkProblem[]> {
    const { scheduler, logger } = this.#ports
    const task = this.#tasks.get(subject)!
    task.dueMs = Infinity
    task.last = task.last.then(async () => {
      const problems = await this.#problemsOf(subject, topics)
      const known = new Set(task.problems.map(({ name }) => name))
      const link = this.link.name
      for (const { name, message } of this.#isClosed ? [] : problems.filter((one) => !known.has(one.name)))
        logger.warn(
          { event: 'link-sync-failed', link, subject },
          `Cluster link ${link} cannot follow the ${subject} of its source${name === null ? '' : ` (${name})`}: ${message}`,
        )
      task.problems = problems
      task.dueMs = scheduler.monotonicMs() + INTERVAL_MS
      return problems
    })
    return task.last
  }

  /** A closed runner's problems say nothing about the source. NOT_COORDINATOR makes the client repeat its command. */
  async syncForCommand(subject: Subject, topics?: ReadonlySet<string>): Promise<LinkProblem[]> {
    const problems = await this.sync(subject, topics)
    if (this.#isClosed) throw new BrokerError(ErrorCode.NOT_COORDINATOR)
    return problems
  }

  /** For a command whose requests must have no effect once another runner has begun. */
  async portsInTerm(): Promise<Required<LinkPorts>> {
    await this.#beginTerm()
    return this.#ports
  }

  close(): void {
    this.#isClosed = true
    this.source.close()
    this.watch.close()
  }

  async #problemsOf(subject: Subject, topics: ReadonlySet<string>): Promise<LinkProblem[]> {
    const begun = await attempt(() => this.#beginTerm())
    if (!begun.ok) return [roundFailure(subject, begun.error)]
    const reached = await attempt(() => this.source.reachFresh())
    if (!reached.ok) return [{ subject: 'source', name: null, message: outageText(reached.error) }]
    if (subject === 'topics')
      await attempt(() => this.#brokers.set(brokersToStore(this.#ports, this.link, reached.value)))
    const result = await attempt(() => this.#round(subject, topics))
    const problems = result.ok ? result.value : [roundFailure(subject, result.error)]
    // The next round repeats a failed write.
    if (subject !== 'acls' && !this.#isClosed) await attempt(() => this.#failures.store(subject, problems))
    return problems
  }

  async #beginTerm(): Promise<void> {
    if (this.#hasTerm) return
    if (this.#isClosed) throw new ClientClosedError()
    const change = newTerm(this.#ports.image().links, this.link, this.#ports.term)
    await changeLink({ ...this.#ports, term: ZERO_UUID }, this.link.linkId, change)
    this.#hasTerm = true
  }

  async #round(subject: Subject, topics: ReadonlySet<string>): Promise<LinkProblem[]> {
    const { link, source } = this
    if (subject === 'topics')
      return this.#absent.track(source, () =>
        syncTopics(this.#ports, link, source, (joining) => this.sync('acls', joining)),
      )
    if (subject === 'groups') return this.groups.run(link, source, topics)
    if (subject === 'metadata') {
      await attempt(() => this.unseen.refresh(source))
      const difference = await this.#stalls.difference(source, { ports: this.#ports, link, names: [] })
      return difference === null ? [] : [{ subject, name: null, message: `${STALLED}. ${difference}` }]
    }
    if (subject === 'quotas') {
      await refuseLoop(this.#ports, link, source.client, subject)
      return syncQuotas(this.#ports, link, source)
    }
    await attempt(() => storeUpstreams(this.#ports, link, source.client))
    const result = await attempt(async () => {
      await refuseLoop(this.#ports, link, source.client, subject)
      return syncAcls(this.#ports, link, source, [...topics])
    })
    // A new user must not log in before the ACLs that limit it.
    await this.#users.run(source, result.ok)
    const failed: Subject[] = result.ok && result.value.length === 0 ? [] : ['acls']
    const hidesGroups = await mayHideGroups(link, source.client, link.copiesAcls && result.ok)
    if (hidesGroups ?? this.#failed.has('groups')) failed.push('groups')
    if (!this.#isClosed) await this.#failed.set(failed)
    if (!result.ok) throw result.error
    return result.value
  }
}

function outageText(error: Error): string {
  return error instanceof PartialSourceError
    ? `The link copies only records, and no changes of topics, committed offsets, ACLs or quotas. ${error.message}`
    : error.message
}

function roundFailure(subject: Subject, error: Error): LinkProblem {
  if (subject === 'metadata')
    return { subject, name: null, message: `Failed to compare the source's brokers: ${error.message}` }
  const cause = isClusterDenial(error) ? `the link's principal lacks ${DENIED[subject]}` : error.message
  return { subject, name: null, message: `Failed to copy the ${subject === 'acls' ? 'ACLs' : subject}: ${cause}` }
}
