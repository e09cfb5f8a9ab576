/** The operator's messages for a metadata log that cannot be used. */
import type { Result } from '@kavka/kernel'
import type { LogIdentity } from '../raft/messages.ts'
import type { RaftOptions } from '../raft/options.ts'
import { describeLog } from './log-identity.ts'
import type { StorageProblem } from './raft-storage.ts'

/** Moving a metadata log aside is safe only when other controllers are known to have its content. */
export function corruptLogAdvice(directory: string, nodeId: number, voterIds: readonly number[]): string {
  if (voterIds.length > 0 && voterIds.every((id) => id === nodeId)) {
    return `this node is the only controller, so no other node has this log: restore ${directory} from a backup, or see docs/diagnose/recovery.md`
  }
  return (
    `check with \`kavka cluster health\` and \`kavka topic list\` that the other nodes have an active controller and your topics; ` +
    `only then move ${directory} away, keep it, and start again to replicate the log from them`
  )
}

/** Returns the value, or throws an error for the operator. */
export function accepted<T>(result: Result<T, StorageProblem>, options: RaftOptions): T {
  if (result.ok) return result.value
  const problem = result.error
  const { ids } = options.voters
  if (problem.kind === 'corrupt') {
    throw new Error(
      `the metadata log is corrupt at ${problem.key} (${corruptLogAdvice('its directory', options.nodeId, ids)})`,
    )
  }
  const { clusterId, nodeId, voterIds } = problem.found
  if (problem.kind === 'other-voters') {
    throw new Error(
      `the metadata log belongs to controllers ${voterIds.join(', ')}, but controller.quorum.voters names ${ids.join(', ')}. ` +
        'Editing this list does not add or remove controllers. Restore the former controller.quorum.voters on every node, ' +
        'then use `kavka quorum add` or `kavka quorum remove` (docs/operate/controller-quorum.md). Do not move or delete the metadata log: new controllers do not have your topics',
    )
  }
  throw new Error(
    `the stored state belongs to node ${nodeId} of cluster ${clusterId}, not to node ${options.nodeId} of ${options.clusterId}; if only addresses of controllers have changed, set kavka.cluster.id=${clusterId} on every node`,
  )
}

const REJOIN =
  'stop it, move its data directories away and keep them, and start it while a controller of the right log runs. ' +
  'Unless its controller.quorum.voters lists the other controllers, remove that setting and name them in controller.quorum.bootstrap.servers'

/** For a node that keeps running beside another log. */
export function foreignLogAdvice(from: number, own: LogIdentity, other: LogIdentity): string {
  return (
    `Ignoring node ${from}: it has another metadata log with the same cluster ID. Its log is ${describeLog(other)}, and the log of this node is ${describeLog(own)}. ` +
    `Two logs never merge. To make a node with the wrong log rejoin, ${REJOIN}. See "Two metadata logs" in docs/operate/controller-quorum.md`
  )
}

/** Stops a node whose log was created by mistake, beside the log of an existing cluster. */
export class SecondLogError extends Error {
  constructor(from: number, logs?: { readonly own: LogIdentity; readonly other: LogIdentity }) {
    const detail = logs
      ? ` The log of node ${from} is ${describeLog(logs.other)}, and this one is ${describeLog(logs.own)}.`
      : ''
    super(
      `node ${from} has the original metadata log of this cluster, but this node or its quorum has created a metadata log of its own, probably on an empty disk.${detail} ` +
        `To make this node rejoin, ${REJOIN}. See "Two metadata logs" in docs/operate/controller-quorum.md`,
    )
  }
}

/** For a node whose `controller.quorum.voters` has more entries than its static quorum has voters. */
export function ignoredVotersAdvice(stored: readonly number[], configured: readonly number[]): string {
  return (
    `controller.quorum.voters names ${configured.join(', ')}, but the voters of the metadata log are ${stored.join(', ')}. ` +
    'Editing this list does not add controllers. Start the new nodes with empty data directories, then run `kavka quorum add`'
  )
}
