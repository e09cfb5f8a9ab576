/** A restarting server may have an old file, so its run must not undo the changes that were made since. */
import { counted, enumerated } from '@kavka/operations'
import type { Refusal } from '@kavka/operations'
import type { ClusterState } from './cluster-state.ts'
import type { Differences } from './compare.ts'
import type { Stage } from './stage.ts'

export function removalRefusal(effect: string): Refusal {
  return {
    code: 'POLICY_VIOLATION',
    text: `${effect} A server does not do that at its start, because its file may be outdated. Update the file, or run \`kavka apply\`.`,
  }
}

/** `access-stages.ts` refuses the changed passwords. */
export function removalRefusals(found: Differences, state: ClusterState, stages: readonly Stage[]): readonly Refusal[] {
  const about = (text: string, names: readonly string[]) =>
    names.length === 0 ? [] : [`${text} ${enumerated(names)}.`]
  const reduced = found.replicas
    .filter(({ name, count }) => state.topics.get(name)!.replicaCounts.some((current) => current > count))
    .map(({ name }) => name)
  const principals = [...new Set(found.deletedAcls.map(({ principal }) => principal))]
  return [
    ...about('Deletes topic', found.deletedTopics),
    ...about('Removes replicas of topic', reduced),
    ...stages
      .flatMap(({ plan }) => plan.effects)
      .flatMap(({ kind, text }) => (kind === 'erases' || kind === 'skips' ? text : [])),
    ...about('Deletes user', found.deletedUsers),
    ...about(`Deletes ${counted(found.deletedAcls.length, 'ACL')} of`, principals),
  ].map(removalRefusal)
}
