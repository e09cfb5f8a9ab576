/** The findings of `kavka cluster health` that do not affect its exit code. */
import { noneIfFailed } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { PROCESS_ID_STEP, visibleLine } from '@kavka/kernel'
import { brokersByHost, describeLinks, linkFindings, listed } from '@kavka/operations'
import type { Verdict } from '@kavka/operations'

/** Normal operations, which are printed as notes and are no reason for a warning. */
export const NOTES: ReadonlySet<Verdict['kind']> = new Set([
  'replicas-pending',
  'reassignment',
  'upgrade-pending',
  'brokers-overloaded',
])

export async function healthWarnings(
  client: KafkaClient,
  verdicts: readonly Verdict[],
  brokers: readonly number[],
): Promise<string[]> {
  // The controller elects the preferred leaders by itself.
  const notices = verdicts.filter(
    ({ severity, kind }) => severity === 'info' && kind !== 'unpreferred-leaders' && !NOTES.has(kind),
  )
  const isSettled = !verdicts.some(({ kind }) => kind === 'no-controller' || kind === 'reassignment')
  const mayShareHosts = isSettled && brokers.some((id) => id >= PROCESS_ID_STEP)
  const hasController = !verdicts.some(({ kind }) => kind === 'no-controller')
  const checks = [...(mayShareHosts ? [checkHosts(client)] : []), ...(hasController ? [checkLinks(client)] : [])]
  // A failure to gather the facts yields no warning, so that it cannot fail the health check.
  const found = await Promise.all(checks.map((check) => check.catch(noneIfFailed)))
  return [...notices.map(({ cause, fix }) => `${cause} ${fix}`), ...found.flat()]
}

const HAVE_VERDICTS = new Set(['partition-stopped', 'copy-differs', 'late-writes'])

/** These are no verdicts, because an outage of the source must not block a rolling restart of this cluster. */
async function checkLinks(client: KafkaClient): Promise<string[]> {
  return (await describeLinks(client)).flatMap((link) => {
    const errors = linkFindings(link).filter(({ level, code }) => level === 'error' && !HAVE_VERDICTS.has(code))
    const ofSource = errors.find(({ subject }) => subject === 'source')
    const problem = (ofSource ?? errors[0])?.message
    if (link.state !== 'active' || problem === undefined) return []
    const symptom = ofSource === undefined ? 'has a problem' : 'cannot follow its source'
    return visibleLine(`Cluster link ${link.name} ${symptom}. ${problem}. Run \`kavka link status ${link.name}\`.`)
  })
}

async function checkHosts(client: KafkaClient): Promise<string[]> {
  const [hosts, { topics }] = await Promise.all([brokersByHost(client), client.refresh('all')])
  const assignments = topics.map(({ name, partitions }) => ({
    name: name ?? '',
    assignments: partitions.map(({ replicaNodes }) => replicaNodes),
  }))
  return sharedHostWarnings(hosts, assignments)
}

/** A controller before 0.3.0 ignores hosts, and brokers can be moved to one host after their replicas were placed. */
export function sharedHostWarnings(
  hosts: readonly (readonly number[])[],
  topics: readonly { readonly name: string; readonly assignments: readonly (readonly number[])[] }[],
): string[] {
  const hostOf = new Map(hosts.flatMap((members) => members.map((id) => [id, members[0]!])))
  const sharesHost = (replicas: readonly number[]): boolean =>
    new Set(replicas.map((id) => hostOf.get(id) ?? id)).size < replicas.length
  const exposed = topics.filter(({ assignments }) => assignments.some(sharesHost))
  if (exposed.length === 0) return []
  return [
    `${exposed.length} topic(s) have several replicas of a partition on one host: ${listed(exposed.map(({ name }) => name).toSorted())}. Unless they are being reassigned, run \`kavka cluster rebalance\`.`,
  ]
}
