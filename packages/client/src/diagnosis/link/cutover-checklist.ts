/** The steps before the promotion of a cluster link, for `kavka link status` and the console. */
import type { LinkPartitionStatus, LinkStatus } from '@kavka/protocol'
import { counted, durationText, listed } from '../wording.ts'
import { done, todo, unknown } from './cutover-step.ts'
import type { CutoverStep, Finding } from './cutover-step.ts'
import { groupSteps } from './group-steps.ts'
import { isSourceFailing, linkProblemsOf } from './link-problems.ts'

/** A promotion waits for the rest of the lag, so a link under load need not reach zero. */
const CAUGHT_UP_MS = 5_000

export function cutoverChecklist(link: LinkStatus): CutoverStep[] {
  const linked = link.topics.filter(({ state }) => state === 'linked').flatMap(({ partitions }) => partitions)
  if (link.topics.length === 0)
    return [{ id: 'copying', ...unknown('The link has no topics, or none that you may describe.') }]
  if (linked.length === 0) return [{ id: 'writable', ...writable(link) }]
  return [
    { id: 'copying', ...copying(link, linked) },
    ...hiddenTopics(link),
    { id: 'lag', ...lag(link) },
    { id: 'access', ...access(link) },
    { id: 'users', ...users(link) },
    ...groupSteps(link),
    { id: 'producers', ...producers(link, linked) },
    { id: 'writable', ...writable(link) },
  ]
}

function copying(link: LinkStatus, linked: readonly LinkPartitionStatus[]): Finding {
  if (link.state === 'paused') return todo('Resume the link.', `kavka link resume ${link.name}`)
  if (isSourceFailing(link.sync))
    return todo(
      `Restore the connection to the source. If its address or credentials have changed, update them with \`kavka link set ${link.name}\`. If the source is lost, fail over instead.`,
      `kavka link failover ${link.name} --dry-run`,
    )
  const stopped = linked.filter(({ state }) => state === 'stopped').length
  if (stopped > 0) return todo(`Resolve ${counted(stopped, 'stopped partition')}.`)
  const problems = linkProblemsOf(link).length
  if (problems > 0) return todo(`Fix ${counted(problems, 'problem')} of the link.`)
  const unreported = linked.filter(({ progress }) => progress === null || progress.lastFetchAgeMs === null).length
  if (unreported > 0)
    return unknown(`No leader has reported a fetch for ${counted(unreported, 'partition')}.`, 'kavka cluster health')
  return done(`The link is copying ${counted(linked.length, 'partition')}.`)
}

function hiddenTopics({ sync }: LinkStatus): CutoverStep[] {
  const names = sync?.hiddenTopicNames ?? []
  if (names.length === 0) return []
  const text = `The link can miss topics with these names, where * stands for any text: ${listed(names)}. Grant its principal Describe on them and on the source cluster, or compare its topics with your own list.`
  return [{ id: 'hidden-topics', ...unknown(text) }]
}

function lag({ lagRecords, lagMs, remainingMs }: LinkStatus): Finding {
  if (lagRecords === null) return unknown('The lag is unknown.')
  if (lagMs !== null && lagMs < CAUGHT_UP_MS && (remainingMs ?? 0) < CAUGHT_UP_MS)
    return done(`The lag is under ${durationText(CAUGHT_UP_MS)}.`)
  if (lagRecords === 0) return unknown('The source may have received records since the last fetch.')
  const left = remainingMs === null ? 'unknown' : `about ${durationText(Math.max(remainingMs, 1_000))}`
  return todo(`Let the link catch up. The lag is ${counted(lagRecords, 'record')}, and the time left is ${left}.`)
}

function access({ state, sync, copiesAcls, copiesQuotas }: LinkStatus): Finding {
  if (sync?.problems.some(({ subject }) => subject === 'acls' || subject === 'quotas'))
    return todo('Fix the problems with copying ACLs or quotas.')
  const omitted = [...(copiesAcls ? [] : ['ACLs']), ...(copiesQuotas ? [] : ['quotas'])]
  if (omitted.length > 0)
    return unknown(`The link does not copy ${omitted.join(' or ')}. Create those that your clients need.`)
  return state !== 'active' || sync === null || isSourceFailing(sync)
    ? unknown('ACLs and quotas may be out of date.')
    : done(
        'The link copies ACLs and quotas, and reports no problem with them. Quotas need a source with Kafka 2.6 or later.',
      )
}

function users({ sync }: LinkStatus): Finding {
  const missing = sync?.missingUsers ?? null
  if (missing === null) return unknown("The source's users are unknown. Check that your clients can authenticate here.")
  return missing.length === 0
    ? done("No SCRAM user of the source is missing. The link's own user is not checked.")
    : todo(
        `Create ${counted(missing.length, 'SCRAM user')}: ${listed(missing)}. Use the mechanism that each has in the source.`,
        'kavka user create USER --mechanism MECHANISM',
      )
}

/** One status cannot show that the producers have stopped. Only a promotion watches the source for a quiet period. */
function producers({ name }: LinkStatus, linked: readonly LinkPartitionStatus[]): Finding {
  const command = `kavka link promote ${name} --dry-run`
  const open = linked.filter(({ progress }) => progress !== null && progress.openTransactions > 0).length
  return open > 0
    ? todo(`Stop the producers in the source. Transactions are open in ${counted(open, 'partition')}.`, command)
    : unknown('Stop the producers in the source. A dry run checks whether they have stopped.', command)
}

function writable({ name, topics }: LinkStatus): Finding {
  const linked = topics.filter(({ state }) => state === 'linked').length
  if (linked > 0)
    return todo(`Promote ${counted(linked, 'topic')}, then start the producers here.`, `kavka link promote ${name}`)
  const pending = topics.flatMap(({ partitions }) => partitions).filter(({ state }) => state !== 'writable').length
  return pending > 0
    ? todo(`Wait for ${counted(pending, 'partition')} to become writable.`, 'kavka cluster health')
    : done('All topics of the link are writable.')
}
