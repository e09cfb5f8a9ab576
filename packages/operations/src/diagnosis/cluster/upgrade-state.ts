/** The progress of a rolling upgrade. */
import { releaseOfFormatLevel } from '@kavka/protocol'
import type { ClusterEvidence } from '@kavka/protocol'
import { verdict } from './verdict.ts'
import type { Verdict } from './verdict.ts'

export interface UpgradeState {
  readonly formatLevel: number
  /** The level of the newest node. */
  readonly targetFormatLevel: number
  /** The release to which the nodes can return. Null after finalization. */
  readonly rollbackTo: string | null
  /** The nodes that prevent finalization. */
  readonly outdatedNodes: readonly number[]
  readonly nodes: readonly {
    readonly id: number
    readonly roles: readonly string[]
    /** The exact build of a broker that reports it, and otherwise the release that the node has registered with. */
    readonly version: string
    /** False if `version` is only the first release with the node's format level. */
    readonly isVersionReported: boolean
    readonly formatLevelMax: number
  }[]
}

export function diagnoseUpgrade({ upgrade, brokers }: ClusterEvidence): UpgradeState | null {
  if (upgrade === undefined) return null
  const { formatLevel, nodes } = upgrade
  const targetFormatLevel = Math.max(formatLevel, ...nodes.map(({ formatLevelMax }) => formatLevelMax))
  return {
    formatLevel,
    targetFormatLevel,
    rollbackTo: formatLevel < targetFormatLevel ? releaseOfFormatLevel(formatLevel) : null,
    outdatedNodes: nodes.filter(({ formatLevelMax }) => formatLevelMax < targetFormatLevel).map(({ id }) => id),
    nodes: nodes.map((node) => {
      const build = brokers.find(({ id }) => id === node.id)?.self?.build ?? null
      return { ...node, version: build ?? releaseOfFormatLevel(node.formatLevelMax), isVersionReported: build !== null }
    }),
  }
}

export function upgradeNotices(evidence: ClusterEvidence): Verdict[] {
  const state = diagnoseUpgrade(evidence)
  if (state === null || state.rollbackTo === null) return []
  const { rollbackTo, outdatedNodes } = state
  const condition = outdatedNodes.length > 0 ? 'When all nodes are upgraded' : 'When you no longer need a rollback'
  return [
    verdict({
      kind: 'upgrade-pending',
      reason: 'configuration',
      severity: 'info',
      cause: `The upgrade is not finalized, so a rollback to ${rollbackTo} is possible.`,
      fix: `${condition}, run \`kavka cluster upgrade --finalize\`.`,
      command: 'kavka cluster upgrade',
      count: 1,
    }),
  ]
}
