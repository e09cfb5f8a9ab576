/** Verdicts on partitions that are offline, under min ISR, under-replicated or corrupt. There is one for each cause. */
import { topicPartitionName } from '@kavka/protocol'
import type { ClusterEvidence, PartitionEvidence } from '@kavka/protocol'
import { counted, listed, numbered, subject } from '../wording.ts'
import { explain, isDown, reasonOfReplica, startFix } from './replica-causes.ts'
import type { Brokers, Explanation } from './replica-causes.ts'
import { isUnderMinIsr, missingReplicas } from './topic-survey.ts'
import { ascending, verdict, VERDICT_REASONS } from './verdict.ts'
import type { Verdict, VerdictReason } from './verdict.ts'

/** As long as the alert KafkaRecordsLost fires. */
const RECENT_LOSS_MS = 3_600_000

interface Finding {
  readonly partition: PartitionEvidence
  readonly reason: VerdictReason
  readonly nodes: readonly number[]
}

export function partitionVerdicts(evidence: ClusterEvidence, brokers: Brokers): Verdict[] {
  const led = evidence.irregular.filter(({ leader }) => leader !== null)
  const offline = evidence.irregular.filter(({ leader }) => leader === null)
  const explainReplicas = (reason: VerdictReason, nodes: readonly number[]) => explain(reason, nodes, brokers)
  return [
    ...verdictsOf(
      { kind: 'offline-partitions', severity: 'critical' },
      offline.map((partition) => whyOffline(partition, brokers)),
      (count) => `${count} cannot be read or written`,
      (reason, nodes) => explainOffline(reason, nodes, brokers),
    ),
    ...verdictsOf(
      { kind: 'under-min-isr', severity: 'critical' },
      led.filter(isUnderMinIsr).map((partition) => whyOutOfSync(partition, brokers)),
      (count) => `Writes with acks=all fail on ${count} under min ISR`,
      explainReplicas,
    ),
    ...verdictsOf(
      { kind: 'under-replicated', severity: 'warning' },
      led.filter((one) => missingReplicas(one).length > 0).map((partition) => whyOutOfSync(partition, brokers)),
      (count) => `${count} ${count.endsWith('s') ? 'are' : 'is'} under-replicated`,
      explainReplicas,
    ),
    ...corruptLogs(evidence, brokers),
    ...lostRecords(evidence),
  ]
}

/** If the replicas of a partition have different causes, the partition counts for the first in `VERDICT_REASONS`. */
function firstCause(partition: PartitionEvidence, replicas: readonly number[], brokers: Brokers): Finding {
  const reasons = replicas.map((id) => reasonOfReplica(brokers, partition, id))
  const reason = VERDICT_REASONS.find((one) => one !== 'unknown' && reasons.includes(one)) ?? 'unknown'
  return { partition, reason, nodes: replicas.filter((_, index) => reasons[index] === reason) }
}

function whyOutOfSync(partition: PartitionEvidence, brokers: Brokers): Finding {
  const missing = missingReplicas(partition)
  const copying = partition.adding.filter((id) => !partition.isr.includes(id))
  return firstCause(partition, missing.length > 0 ? missing : copying, brokers)
}

function whyOffline(partition: PartitionEvidence, brokers: Brokers): Finding {
  const { replicas, isr, elr, withoutDirectory, lost } = partition
  const isUnavailable = (id: number): boolean =>
    isDown(brokers, id) || brokers.get(id)!.isStopping || withoutDirectory.includes(id) || lost.includes(id)
  const unavailable = replicas.filter(isUnavailable)
  const running = replicas.filter((id) => !isUnavailable(id))
  if (running.length === 0) return firstCause(partition, unavailable, brokers)
  const isEligible = running.some((id) => isr.includes(id) || elr.includes(id))
  if (isEligible || unavailable.length === 0) return { partition, reason: 'unknown', nodes: [] }
  return { partition, reason: 'unclean-recovery', nodes: unavailable }
}

function explainOffline(reason: VerdictReason, nodes: readonly number[], brokers: Brokers): Explanation {
  const log = "The active controller's log says what the election waits for (unclean-recovery-waiting)."
  if (reason === 'unknown') return { because: '. The cause is not known', fix: log, evidence: [] }
  if (reason === 'corruption') return { ...explain(reason, nodes, brokers), fix: log }
  if (reason !== 'unclean-recovery') return explain(reason, nodes, brokers)
  const down = nodes.filter((id) => isDown(brokers, id))
  const disks = nodes.filter((id) => !down.includes(id))
  const restore = [
    ...(down.length === 0 ? [] : [`Start ${numbered('broker', down)}.`]),
    ...(disks.length === 0 ? [] : [`Check the log and the disks of ${numbered('broker', disks)}.`]),
  ]
  return {
    because: `: the running replicas may lack acknowledged records, and those on ${numbered('broker', nodes)} are unavailable`,
    fix: `${restore.join(' ')} If those replicas are lost for good, \`kafka-leader-election --election-type UNCLEAN\` elects a running one, which can lose records. ${log}`,
    evidence: ['No running replica is in the ISR or is an eligible leader replica (ELR).'],
  }
}

function verdictsOf(
  base: Pick<Verdict, 'kind' | 'severity'>,
  findings: readonly Finding[],
  symptomOf: (partitions: string) => string,
  explanationOf: (reason: VerdictReason, nodes: readonly number[]) => Explanation,
): Verdict[] {
  return VERDICT_REASONS.flatMap((reason) => {
    const found = findings.filter((finding) => finding.reason === reason)
    if (found.length === 0) return []
    const nodes = ascending(found.flatMap((finding) => finding.nodes))
    const { because, fix, evidence } = explanationOf(reason, nodes)
    const { replicas, isr } = found[0]!.partition
    const names = found.map(({ partition }) => topicPartitionName(partition))
    return verdict({
      ...base,
      reason,
      cause: `${symptomOf(counted(found.length, 'partition'))}${because}.`,
      fix,
      evidence: [
        `${names[0]} has the replicas [${replicas.join(', ')}] and the ISR [${isr.join(', ')}].`,
        ...(names.length === 1 ? [] : [`Affected partitions: ${listed(names)}`]),
        ...evidence,
      ],
      count: found.length,
      nodes,
      topics: found.map(({ partition }) => partition.topic),
    })
  })
}

/** A leader with a corrupt log fails over if it can. Otherwise its repair needs a response from every other replica. */
function corruptLogs({ brokers: all, irregular }: ClusterEvidence, brokers: Brokers): Verdict[] {
  const logs = all.flatMap(({ id, self }) => (self?.corruptLogs ?? []).map((log) => ({ ...log, id })))
  if (logs.length === 0) return []
  const names = new Set(logs.map((log) => topicPartitionName(log)))
  const awaited = ascending(
    irregular
      .filter((partition) => names.has(topicPartitionName(partition)))
      .flatMap(({ replicas }) => replicas.filter((id) => isDown(brokers, id) || brokers.get(id)!.responds === false)),
  )
  const waiting = awaited.length === 0 ? '' : ` The repair waits, because ${subject('broker', awaited)} unavailable.`
  return [
    verdict({
      kind: 'corrupt-logs',
      reason: 'corruption',
      severity: 'critical',
      cause: `The leader's log of ${counted(logs.length, 'partition')} is corrupt, and consumers cannot read past the corruption.${waiting}`,
      fix:
        awaited.length === 0
          ? "If the repair does not finish, search the leader's log for log-repair-waiting. It needs free disk space for one segment. Unreadable records are retried until you give them up with `kavka broker scrub --skip-unreadable TOPIC-PARTITION`."
          : `${startFix('broker', awaited)} If you remove these replicas instead, the leader skips the corrupt records.`,
      evidence: logs
        .slice(0, 5)
        .map((log) => `Broker ${log.id} cannot read ${topicPartitionName(log)} at offset ${log.offset}.`),
      count: logs.length,
      nodes: ascending([...logs.map(({ id }) => id), ...awaited]),
      topics: logs.map(({ topic }) => topic),
    }),
  ]
}

/** Nothing undoes a loss, so the verdict becomes a notice after a while. Otherwise it would block rolling restarts. */
function lostRecords({ brokers }: ClusterEvidence): Verdict[] {
  const losses = brokers.flatMap(({ id, self }) => (self?.losses ?? []).map((loss) => ({ ...loss, id })))
  if (losses.length === 0) return []
  const names = [...new Set(losses.map((loss) => topicPartitionName(loss)))]
  return [
    verdict({
      kind: 'records-lost',
      reason: 'corruption',
      severity: losses.some(({ ageMs }) => ageMs < RECENT_LOSS_MS) ? 'warning' : 'info',
      cause: `Records of ${counted(names.length, 'partition')} were corrupt or missing on every replica, and consumers skip them: ${listed(names)}.`,
      fix: "Search the broker's log for log-corrupt and records-lost, which name the files and offsets. Send the records again, and check the disk. The cluster counts as healthy again an hour after the loss.",
      command: null,
      evidence: losses
        .slice(0, 5)
        .map(
          (loss) =>
            `Broker ${loss.id} lacks ${loss.offsetCount === 0 ? 'possibly the newest records' : counted(loss.offsetCount, 'offset')} of ${topicPartitionName(loss)}.`,
        ),
      count: names.length,
      nodes: ascending(losses.map(({ id }) => id)),
      topics: losses.map(({ topic }) => topic),
    }),
  ]
}
