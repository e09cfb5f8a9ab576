/** Verdicts on tiered storage: uploads that fail or lag, and followers that cannot see their leader's objects. */
import { formatBytes, formatDuration } from '@kavka/kernel'
import type { ClusterEvidence, TieringReport, TieringTrouble } from '@kavka/protocol'
import { counted, numbered } from '../wording.ts'
import { ascending, verdict } from './verdict.ts'
import type { Verdict } from './verdict.ts'

type Reporter = TieringReport & { readonly id: number; readonly host: number }
type Found = TieringTrouble & { readonly broker: Reporter }
type Explanation = Pick<Verdict, 'reason' | 'fix'> & { readonly why: string; readonly command?: string }

const CHECK_COMMAND = 'kavka bucket check'
const DOCTOR = 'Run `kavka doctor --bucket FILE` on an affected broker, with its properties file.'
const LOST: Omit<Explanation, 'why'> = {
  reason: 'bucket-object',
  fix: `Check that every broker uses the same bucket (kavka.bucket.url), and run \`${CHECK_COMMAND}\`.`,
  command: CHECK_COMMAND,
}
const UNKNOWN: Explanation = { reason: 'unknown', why: 'The cause is not known', fix: "Check the brokers' logs." }
const BROKERS_MAX = 5

const EXPLANATIONS: Readonly<Record<TieringTrouble['cause'], Explanation>> = {
  unavailable: {
    reason: 'bucket-unavailable',
    why: 'The bucket is unavailable',
    fix: 'Check the store and the network path to it. The brokers retry by themselves.',
  },
  denied: {
    reason: 'bucket-denied',
    why: 'Access to the bucket is denied',
    fix: `Check the brokers' credentials and their permissions to put, get, delete and list objects. ${DOCTOR}`,
  },
  misconfigured: {
    reason: 'configuration',
    why: 'The bucket settings do not work',
    fix: `Correct the kavka.bucket.* settings, and restart the brokers. ${DOCTOR}`,
  },
  unmarked: {
    reason: 'bucket-marker',
    why: "kavka.bucket.url does not lead to the cluster's bucket, so nothing is uploaded and local segments are kept",
    fix: 'Mount the share, or correct kavka.bucket.url and restart the broker. If you have replaced or emptied the bucket, run `kavka bucket adopt`.',
  },
  'not-found': { ...LOST, why: 'An object is missing from the bucket' },
  corrupt: { ...LOST, why: 'An object in the bucket is corrupt', fix: `Run \`${CHECK_COMMAND} --verify\`.` },
  local: {
    reason: 'unknown',
    why: 'The leader cannot read the records from its own log',
    fix: "Check the leader's log for corruption and disk errors.",
  },
  'open-transaction': {
    reason: 'open-transaction',
    why: 'An open transaction holds back the last stable offset (LSO)',
    fix: 'Uploads continue when the transaction ends. `kavka txn list` shows the open transactions.',
    command: 'kavka txn list',
  },
  slow: {
    reason: 'unknown',
    why: 'No request has failed, and the cause is not known',
    fix: 'Compare the produce rate with the throughput to the bucket, remote.log.manager.copy.max.bytes.per.second and remote.log.manager.copier.thread.pool.size.',
  },
}

export function tieringVerdicts({ brokers }: ClusterEvidence): Verdict[] {
  const reporters = brokers.flatMap(({ id, host, self }) => (self?.tiering ? [{ ...self.tiering, id, host }] : []))
  const groups = new Map<string, Found[]>()
  for (const broker of reporters) {
    for (const trouble of broker.troubles) {
      const key = `${trouble.cause} ${trouble.isLeader}`
      groups.getOrInsert(key, []).push({ ...trouble, broker })
    }
  }
  const silent = brokers.filter(({ isFenced, self }) => !isFenced && self === null).map(({ id }) => id)
  return Array.from(groups.values(), (found) =>
    found[0]!.isLeader ? leaderVerdict(found, reporters, silent) : followerVerdict(found, reporters),
  )
}

function leaderVerdict(found: readonly Found[], reporters: readonly Reporter[], silent: readonly number[]): Verdict {
  const { cause, message } = found[0]!
  // A later version may report further causes.
  const { why, ...advice } = (EXPLANATIONS[cause] as Explanation | undefined) ?? UNKNOWN
  const scope = scopeOf(found)
  const lagBytes = found.reduce((sum, one) => sum + one.lagBytes, 0)
  const disk = lagBytes === 0 ? null : firstFullDisk(reporters)
  const symptom = message === null ? 'Uploads lag' : lagBytes === 0 ? 'Tiered storage fails' : 'Uploads fail'
  const outlook =
    disk === null
      ? ''
      : ` At the recent write rate, a disk of broker ${disk.broker} is full in about ${formatDuration(disk.leftMs)}.`
  const quotas = cause === 'slow' ? found.filter(({ broker }) => broker.quotaBytesPerSecond !== null) : []
  return verdict({
    ...scope,
    ...advice,
    kind: message === null ? 'uploads-lagging' : 'tiering-failed',
    severity: 'warning',
    cause: `${symptom} for ${counted(scope.count, 'partition')} on ${numbered('broker', scope.nodes)}. ${why}.${outlook}`,
    evidence: [
      ...factsOf(found),
      ...quotas
        .slice(0, BROKERS_MAX)
        .map(({ broker }) => `Broker ${broker.id} may upload ${formatBytes(broker.quotaBytesPerSecond!)}/s.`),
      lagBytes === 0
        ? 'No closed segment of these partitions waits for its upload.'
        : `${formatBytes(lagBytes)} in closed segments wait for their upload and stay on the disks.`,
      ...(lagBytes === 0 ? [] : [disk?.fact ?? 'The waiting records have not grown recently.']),
      ...(lagBytes === 0 || silent.length === 0 ? [] : [`The disks of ${numbered('broker', silent)} are not known.`]),
    ],
  })
}

/** A leader keeps its manifest in memory, so its silence does not prove that the object still exists. */
function followerVerdict(found: readonly Found[], reporters: readonly Reporter[]): Verdict {
  const { cause } = found[0]!
  const scope = scopeOf(found)
  const buckets = [...new Set(reporters.map(({ bucket }) => bucket))]
  const usersOf = (url: string | null): number[] => reporters.filter(({ bucket }) => bucket === url).map(({ id }) => id)
  const notFound: Explanation =
    buckets.length > 1
      ? {
          reason: 'configuration',
          why: 'The brokers have different buckets',
          fix: 'Copy the objects of all these buckets into one, set it as kavka.bucket.url on every broker, and restart the brokers.',
        }
      : {
          ...LOST,
          reason: 'unknown',
          why: 'The cause is not known: the same URL leads the brokers to different places (another endpoint, or a directory that is not shared), or an object was deleted',
        }
  const { why, ...advice } =
    cause === 'not-found' ? notFound : ((EXPLANATIONS[cause] as Explanation | undefined) ?? UNKNOWN)
  return verdict({
    ...scope,
    ...advice,
    kind: 'bucket-unreadable',
    severity: 'warning',
    cause: `Followers on ${numbered('broker', scope.nodes)} cannot read the objects that their leaders uploaded. ${why}.`,
    evidence: [
      ...factsOf(found),
      ...(buckets.length > 1
        ? buckets.map((url) => `The bucket of ${numbered('broker', usersOf(url))} is ${url ?? 'not set'}.`)
        : []),
    ],
  })
}

function scopeOf(found: readonly Found[]): Pick<Verdict, 'count' | 'nodes' | 'topics'> {
  return {
    count: found.reduce((sum, { partitions }) => sum + partitions, 0),
    nodes: ascending(found.map(({ broker }) => broker.id)),
    topics: found.flatMap(({ topics }) => topics),
  }
}

function factsOf(found: readonly Found[]): string[] {
  return found
    .slice(0, BROKERS_MAX)
    .map(({ broker, message, durationMs }) =>
      message === null
        ? `A closed segment on broker ${broker.id} has waited for ${formatDuration(durationMs)}.`
        : `Broker ${broker.id}, for ${formatDuration(durationMs)}: ${message.replace(/\.$/, '')}.`,
    )
}

/** The log directories on one file system of a host fill it together. */
function firstFullDisk(reporters: readonly Reporter[]): { broker: number; leftMs: number; fact: string } | null {
  const disks = reporters.flatMap(({ id, host, disks: own }) =>
    own.map((disk) => ({ ...disk, broker: id, key: `${host} ${disk.device}` })),
  )
  const growths = new Map<string, number>()
  for (const { key, growthBytesPerSecond } of disks) growths.set(key, (growths.get(key) ?? 0) + growthBytesPerSecond)
  const forecasts = disks.flatMap(({ key, broker, path, usableBytes }) => {
    const growth = growths.get(key)!
    const fact = `Log directory ${path} of broker ${broker} has ${formatBytes(usableBytes)} free, and the records that are not uploaded grow by ${formatBytes(growth)}/s on its disk.`
    return growth > 0 ? [{ broker, leftMs: (usableBytes / growth) * 1_000, fact }] : []
  })
  return forecasts.toSorted((a, b) => a.leftMs - b.leftMs)[0] ?? null
}
