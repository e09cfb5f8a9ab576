/** Finds the ACL changes of the source that must not reach promoted topics, which it no longer governs. Pure. */
import type { Acl } from '@kavka/client'

export class PromotedAccess {
  readonly #topics: ReadonlySet<string>
  readonly #theirs: readonly Acl[]
  readonly #ours: readonly Acl[]
  readonly #own: ReadonlySet<string>

  constructor(topics: readonly string[], theirs: readonly Acl[], ours: readonly Acl[]) {
    this.#topics = new Set(topics)
    this.#theirs = theirs
    this.#ours = ours
    this.#own = new Set(ours.map((acl) => JSON.stringify(acl)))
  }

  /** Operators lock a topic in the source after its promotion. */
  isFollowed(acl: Acl): boolean {
    return !namesOneOf(acl, this.#topics)
  }

  /** Returns the new ALLOW entries that the source limits with a DENY that this cluster lacks. */
  withheld(allowances: readonly Acl[]): Acl[] {
    const denials = this.#theirs.filter((acl) => acl.permission === 'DENY' && !this.isFollowed(acl) && !this.#has(acl))
    return allowances.filter((acl) => denials.some((denial) => isLimitedBy(acl, denial)))
  }

  /** Returns the entries whose deletion could open a promoted topic, and the DENY entries that limit them. */
  kept(obsolete: readonly Acl[], allowsEveryoneWithoutAcl: boolean): Acl[] {
    const present = obsolete.filter((acl) => this.#has(acl))
    if (present.length === 0) return []
    const topics = [...this.#topics]
    const gone = new Set(present.map((acl) => JSON.stringify(acl)))
    const remaining = [...this.#ours, ...this.#theirs.filter((acl) => this.isFollowed(acl))].filter(
      (acl) => !gone.has(JSON.stringify(acl)),
    )
    const allowances = allowsEveryoneWithoutAcl ? lastAllowances(topics, present, remaining) : []
    const denials = present
      .filter(({ permission, resourceType }) => permission === 'DENY' && resourceType === 'TOPIC')
      .filter(
        (acl) =>
          topics.some((one) => coversTopicOrSubject(acl, one)) || allowances.some((one) => isLimitedBy(one, acl)),
      )
    return [...allowances, ...denials]
  }

  #has(acl: Acl): boolean {
    return this.#own.has(JSON.stringify(acl))
  }
}

/** The `deleted` ALLOW entries without which one of the topics, or of their subjects, would have no ACL. */
function lastAllowances(topics: readonly string[], deleted: readonly Acl[], remaining: readonly Acl[]): Acl[] {
  const isOpened = (name: string): boolean => !remaining.some((acl) => coversTopic(acl, name))
  // An ACL that stays for a topic closes its subjects too.
  const opened = topics
    .filter(isOpened)
    .flatMap((topic) => (deleted.some((acl) => coversTopic(acl, topic)) ? topic : subjectsOf(topic).filter(isOpened)))
  return deleted.filter((acl) => acl.permission === 'ALLOW' && opened.some((name) => coversTopic(acl, name)))
}

function subjectsOf(topic: string): string[] {
  return [`/subjects/${topic}-key`, `/subjects/${topic}-value`]
}

export function namesOneOf({ resourceType, patternType, resourceName }: Acl, topics: ReadonlySet<string>): boolean {
  return resourceType === 'TOPIC' && patternType === 'LITERAL' && topics.has(resourceName)
}

export function coversTopic({ resourceType, resourceName, patternType }: Acl, topic: string): boolean {
  if (resourceType !== 'TOPIC') return false
  return patternType === 'PREFIXED' ? topic.startsWith(resourceName) : resourceName === '*' || resourceName === topic
}

/** The schema registry applies the ACLs of a topic together with those of its subjects. */
export function coversTopicOrSubject(acl: Acl, topic: string): boolean {
  return [topic, ...subjectsOf(topic)].some((name) => coversTopic(acl, name))
}

/** Whether `denial`, which names a topic or a narrower prefix, can deny a request that `allowance` allows. */
function isLimitedBy(allowance: Acl, denial: Acl): boolean {
  const overlap = (key: 'principal' | 'operation', wildcard: string): boolean =>
    allowance[key] === denial[key] || allowance[key] === wildcard || denial[key] === wildcard
  return (
    coversTopicOrSubject(allowance, denial.resourceName) &&
    overlap('principal', 'User:*') &&
    // Other operations imply Describe and DescribeConfigs.
    (overlap('operation', 'ALL') || denial.operation.startsWith('DESCRIBE'))
  )
}
