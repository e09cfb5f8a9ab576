/** Finalizes a rolling upgrade. */
import { describeUpgrade, finalizeUpgrade } from '../../admin/upgrade.ts'
import type { UpgradeState } from '../../diagnosis/cluster/upgrade-state.ts'
import type { Change } from '../change.ts'

/** The steps are the new format level, or null if the upgrade is finalized already. */
export const finalizeUpgradeChange: Change<object, UpgradeState, number | null, void> = {
  read: describeUpgrade,

  plan(_input, { formatLevel, targetFormatLevel, rollbackTo, outdatedNodes }) {
    const plan = { summary: 'Finalize the upgrade', targets: [], effects: [], unknown: [], refusals: [], steps: null }
    if (rollbackTo === null) return plan
    if (outdatedNodes.length > 0) {
      const text =
        `Cannot finalize the upgrade, because these nodes are registered with an older version: ${outdatedNodes.join(', ')}. ` +
        'Upgrade them. If a node no longer exists, remove it with `kavka broker decommission` or `kavka quorum remove`.'
      return { ...plan, refusals: [{ code: 'INVALID_UPDATE_VERSION', text }] }
    }
    const text = `Raises the format level from ${formatLevel} to ${targetFormatLevel}. The cluster can then not be rolled back to ${rollbackTo}.`
    return { ...plan, effects: [{ kind: 'revokes', text }], steps: targetFormatLevel }
  },

  async apply(client, level) {
    if (level !== null) await finalizeUpgrade(client, level)
  },
}
