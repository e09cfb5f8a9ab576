/** Sorts the findings of a link into the steps before its promotion, for `kavka link status` and the console. */
import { formatDuration } from '@kavka/kernel'
import type { LinkFinding, LinkStatus } from '@kavka/protocol'
import { counted } from '../wording.ts'
import { linkFindings } from './link-findings.ts'
import { hasStaleGroups } from './link-groups.ts'
import { isSourceFailing } from './link-problems.ts'

export interface CutoverStep {
  readonly id: StepId | 'producers' | 'writable'
  /** `unknown` if the status has no evidence either way. */
  readonly state: 'done' | 'todo' | 'unknown'
  readonly text: string
  readonly command: string | null
}

type StepId = keyof typeof STEPS

interface Step {
  readonly goal: string
  /** Says why the absence of findings proves nothing, or returns false. */
  readonly doubt: (link: LinkStatus) => string | false
}

const CAUGHT_UP_MS = 5_000

const STEPS = {
  copying: {
    goal: 'All partitions are being copied',
    doubt: (link) =>
      linkedPartitions(link).some(({ progress }) => (progress?.lastFetchAgeMs ?? null) === null) &&
      'some leaders have not reported a fetch',
  },
  lag: {
    goal: `The lag is under ${formatDuration(CAUGHT_UP_MS)}`,
    doubt: ({ lagRecords, lagMs }) =>
      (lagRecords === null || (lagMs ?? Infinity) >= CAUGHT_UP_MS) && 'the source may have newer records',
  },
  verified: {
    goal: 'The copy is verified',
    doubt: ({ sync }) => sync === null && 'the link has not reported its verification',
  },
  access: {
    goal: 'ACLs and quotas are copied',
    doubt: ({ state, sync, copiesAcls, copiesQuotas }) =>
      copiesAcls && copiesQuotas
        ? (state !== 'active' || sync === null || isSourceFailing(sync)) && 'they may be out of date'
        : `the link does not copy ${copiesAcls ? 'quotas' : 'ACLs'}`,
  },
  users: {
    goal: "This cluster has the source's SCRAM users",
    doubt: ({ sync }) => (sync?.missingUsers ?? null) === null && 'the source has not listed its users',
  },
  offsets: { goal: 'Committed offsets are copied', doubt: doubtOfGroups },
  consumers: { goal: 'No group has members in the source', doubt: doubtOfGroups },
} satisfies Record<string, Step>

export function cutoverChecklist(link: LinkStatus): CutoverStep[] {
  if (link.topics.length === 0)
    return [{ id: 'copying', state: 'unknown', text: 'The link has no topics that you may describe.', command: null }]
  if (linkedPartitions(link).length === 0) return [writable(link)]
  const findings = linkFindings(link)
  const steps = (Object.keys(STEPS) as StepId[]).map((id): CutoverStep => {
    const { goal, doubt }: Step = STEPS[id]
    const own = findings.filter((finding) => stepOf(finding) === id)
    const codes = [...new Set(own.map(({ code }) => (code === 'partition-stopped' ? 'the stopped partitions' : code)))]
    const remark = codes.length > 0 ? `see ${codes.join(', ')}` : doubt(link)
    const isOpen = own.some((finding) => isOpenWork(finding, link))
    const state = isOpen ? 'todo' : remark === false ? 'done' : 'unknown'
    const command = id === 'copying' ? copyCommand(link) : null
    return { id, state, text: remark === false ? `${goal}.` : `${goal}: ${remark}.`, command }
  })
  return [...steps, producers(link), writable(link)]
}

/** False for a doubt that no action removes, such as passwords that Apache Kafka does not reveal. */
function isOpenWork({ code }: LinkFinding, { sync }: LinkStatus): boolean {
  if (code === 'users-differ') return (sync?.missingUsers ?? []).length > 0
  return code !== 'not-checked' && code !== 'group-review'
}

function stepOf({ code, level, subject }: LinkFinding): StepId | null {
  if (level === 'note' || code === 'late-writes' || subject === 'settings') return null
  if (code === 'group-active') return 'consumers'
  if (code === 'not-verified' || code === 'copy-differs') return 'verified'
  if (subject === 'groups') return 'offsets'
  if (subject === 'acls' || subject === 'quotas') return 'access'
  if (subject === 'users') return 'users'
  return code === 'copy-behind' ? 'lag' : 'copying'
}

function linkedPartitions({ topics }: LinkStatus) {
  return topics.flatMap(({ state, partitions }) => (state === 'linked' ? partitions : []))
}

function doubtOfGroups({ sync, groupPattern }: LinkStatus): string | false {
  if (groupPattern === '') return 'the link does not copy committed offsets'
  return (sync === null || hasStaleGroups(sync)) && "the link has not read the source's groups recently"
}

function copyCommand({ name, state, sync }: LinkStatus): string | null {
  if (state === 'paused') return `kavka link resume ${name}`
  return isSourceFailing(sync) ? `kavka link failover ${name} --dry-run` : null
}

/** Without a lock, a status cannot show that the producers have stopped. */
function producers(link: LinkStatus): CutoverStep {
  const step = { id: 'producers', command: `kavka link promote ${link.name} --dry-run` } as const
  const open = linkedPartitions(link).filter(({ progress }) => (progress?.openTransactions ?? 0) > 0).length
  if (open > 0) {
    const text = `Stop the producers in the source. Transactions are open in ${counted(open, 'partition')}.`
    return { ...step, state: 'todo', text }
  }
  const locked = new Set(link.sync?.lockedTopics)
  return link.topics.every(({ name, state }) => state !== 'linked' || locked.has(name))
    ? { ...step, state: 'done', text: 'The source denies Write on all linked topics, except to super users.' }
    : { ...step, state: 'unknown', text: 'Stop the producers in the source, and deny Write to User:* there.' }
}

function writable({ name, topics }: LinkStatus): CutoverStep {
  const step = { id: 'writable', state: 'todo' } as const
  const linked = topics.filter(({ state }) => state === 'linked').length
  if (linked > 0) {
    const text = `Promote ${counted(linked, 'topic')}, then start the producers here.`
    return { ...step, text, command: `kavka link promote ${name}` }
  }
  const pending = topics.flatMap(({ partitions }) => partitions).filter(({ state }) => state !== 'writable').length
  return pending > 0
    ? {
        ...step,
        text: `Wait for ${counted(pending, 'partition')} to become writable.`,
        command: 'kavka cluster health',
      }
    : { ...step, state: 'done', text: 'All topics of the link are writable.', command: null }
}
