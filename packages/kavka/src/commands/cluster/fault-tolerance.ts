/** Finds what the loss of a single node would break in a cluster of several nodes. */

export interface Redundancy {
  readonly brokers: readonly number[]
  /** Empty if unknown. */
  readonly voters: readonly number[]
  /** `minIsr` is null if unknown. `replicas` is that of the topic's least replicated partition. */
  readonly topics: readonly { readonly name: string; readonly replicas: number; readonly minIsr: number | null }[]
}

const NAMES_MAX = 5

export function faultToleranceWarnings({ brokers, voters, topics }: Redundancy): string[] {
  if (new Set([...brokers, ...voters]).size < 2) return []
  const single = topics.filter(({ replicas }) => replicas === 1)
  const strict = topics.filter(({ replicas, minIsr }) => replicas > 1 && minIsr !== null && minIsr >= replicas)
  const raise =
    brokers.length < 2 ? 'Add brokers' : `Run \`kavka topic alter --all --replicas ${Math.min(3, brokers.length)}\``
  return [
    (voters.length === 1 || voters.length === 2) &&
      `The controller quorum has ${voters.length} voter(s), so the loss of one stops failovers and metadata changes. Use three; see \`kavka quorum add\`.`,
    single.length > 0 &&
      `${single.length} topic(s) have only one replica and go offline with its broker: ${namesOf(single)}. ${raise}.`,
    strict.length > 0 &&
      `${strict.length} topic(s) need all their replicas for min.insync.replicas, so the loss of a broker stops writes with acks=all: ${namesOf(strict)}. Raise the replication factor with \`kavka topic alter\`.`,
  ].filter((warning) => warning !== false)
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
    `${exposed.length} topic(s) have several replicas of a partition on one host: ${namesOf(exposed)}. Unless they are being reassigned, run \`kavka cluster rebalance\`.`,
  ]
}

function namesOf(topics: readonly { readonly name: string }[]): string {
  const names = topics.map(({ name }) => name).toSorted()
  return `${names.slice(0, NAMES_MAX).join(', ')}${names.length > NAMES_MAX ? ', …' : ''}`
}
