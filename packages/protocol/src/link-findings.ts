/** The findings of a cluster link, which the link commands, cluster health and the console share. */

interface FindingKind {
  /** An `error` is a problem of the link: something is not copied, or the clusters differ. */
  readonly level: 'error' | 'warning' | 'note'
  /** Whether the finding prevents a promotion. */
  readonly blocks: 'always' | 'unless-accepted' | 'never'
}

/** Scripts rely on these codes, so they never change. docs/operate/cluster-links.md explains them. */
const LINK_FINDINGS = {
  'source-unreachable': { level: 'error', blocks: 'always' },
  'copy-failed': { level: 'error', blocks: 'always' },
  'partition-stopped': { level: 'error', blocks: 'always' },
  'copy-differs': { level: 'error', blocks: 'always' },
  'link-paused': { level: 'warning', blocks: 'always' },
  'copy-behind': { level: 'warning', blocks: 'always' },
  'source-writes': { level: 'warning', blocks: 'always' },
  'not-verified': { level: 'warning', blocks: 'unless-accepted' },
  'group-active': { level: 'warning', blocks: 'unless-accepted' },
  'group-not-selected': { level: 'warning', blocks: 'unless-accepted' },
  'group-offsets': { level: 'warning', blocks: 'unless-accepted' },
  'late-writes': { level: 'error', blocks: 'never' },
  'group-review': { level: 'warning', blocks: 'never' },
  'users-differ': { level: 'warning', blocks: 'never' },
  'acls-differ': { level: 'warning', blocks: 'never' },
  'broker-limits': { level: 'warning', blocks: 'never' },
  'topic-settings': { level: 'warning', blocks: 'never' },
  'schemas-differ': { level: 'warning', blocks: 'never' },
  capacity: { level: 'warning', blocks: 'never' },
  'not-checked': { level: 'warning', blocks: 'never' },
  'records-missing': { level: 'warning', blocks: 'never' },
  'transactions-split': { level: 'warning', blocks: 'never' },
  'write-lock': { level: 'note', blocks: 'never' },
  info: { level: 'note', blocks: 'never' },
} as const satisfies Record<string, FindingKind>

export type LinkFindingCode = keyof typeof LINK_FINDINGS

export interface LinkFinding extends FindingKind {
  readonly code: LinkFindingCode
  readonly subject:
    | 'source'
    | 'metadata'
    | 'topics'
    | 'groups'
    | 'acls'
    | 'quotas'
    | 'settings'
    | 'formats'
    | 'replicas'
    | 'disk'
    | 'users'
    | 'schemas'
  /** Says what was found and what to do. It has no final period. */
  readonly message: string
}

/** The values of `promote --accept`. */
export const ACCEPTABLE_LINK_FINDINGS: readonly string[] = Object.entries(LINK_FINDINGS)
  .filter(([, { blocks }]) => blocks === 'unless-accepted')
  .map(([code]) => code)

export function linkFinding(code: LinkFindingCode, subject: LinkFinding['subject'], message: string): LinkFinding {
  return { code, ...LINK_FINDINGS[code], subject, message }
}

export function blocksPromotion({ code, blocks }: LinkFinding, accepted: readonly string[] = []): boolean {
  return blocks === 'always' || (blocks === 'unless-accepted' && !accepted.includes(code))
}
