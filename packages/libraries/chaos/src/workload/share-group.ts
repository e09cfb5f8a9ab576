/** Configures a share group and checks that it eventually finishes all records. */
import { alterConfigs, describeShareGroupOffsets } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ConfigResourceType } from '@kavka/protocol'
import { mayBeLast } from '../checkers/share-deliveries.ts'
import { mayCrashMembers } from '../cluster/cluster-profile.ts'
import { evictMembers } from '../cluster/test-resources.ts'
import { operations } from '../history/operation.ts'
import type { WorkloadContext } from './client-process.ts'
import { pauseMs } from '../waiting.ts'
import { ShareMember } from './share-member.ts'

const POLL_INTERVAL_MS = 500
/** In addition to the time in which sessions and record locks expire. */
const SETTLES_MS_MAX = 80_000

/** In Apache Kafka, a share group starts at the latest offset. Null removes the setting, which outlives the group. */
export function setOffsetReset(admin: KafkaClient, group: string, value: 'earliest' | null): Promise<void> {
  return alterConfigs(admin, { type: ConfigResourceType.GROUP, name: group }, [['share.auto.offset.reset', value]])
}

/** Runs one member that accepts all remaining records. Returns the partitions that did not reach `ends` in time. */
export async function settleEverything(
  group: string,
  ends: readonly number[],
  context: WorkloadContext,
): Promise<string[]> {
  const { history, nowMs, view, access, profile } = context
  if (!mayCrashMembers(profile)) await evictMembers(access.admin, { groupId: group, type: 'share' })
  const member = new ShareMember({ group, name: 'last sharer', manner: 'accepts' }, context)
  const running = member.run()
  const starts = ends.map(() => 0)
  const isSettled = (): boolean => ends.every((end, partition) => starts[partition]! >= end)
  try {
    for (
      const deadlineMs = nowMs() + profile.memberExpiryMs + SETTLES_MS_MAX;
      !isSettled() && nowMs() < deadlineMs;
      await pauseMs(POLL_INTERVAL_MS)
    ) {
      const told = await describeShareGroupOffsets(access.admin, group)
      for (const { topic, partition, startOffset } of told)
        if (topic === view.topic) starts[partition] = startOffset ?? 0
      if (!profile.isKavka) skipFinished(starts, context)
    }
  } finally {
    member.stop()
    await running
  }
  starts.forEach((offset, partition) => {
    history.draft({ f: 'share-start', process: 'last sharer', group, key: `${view.topic}-${partition}`, offset }).ok()
  })
  return ends.flatMap((end, partition) =>
    starts[partition]! >= end
      ? []
      : [
          `Share group ${group} has finished ${view.topic}-${partition} only up to offset ${starts[partition]} of ${end}`,
        ],
  )
}

/** The start offset that Apache Kafka reports stays behind the last acknowledgments until further ones arrive. */
function skipFinished(starts: number[], { history, view }: WorkloadContext): void {
  const deliveries = operations(history.history(), 'share-delivery').filter(mayBeLast)
  const finished = new Set(deliveries.map(({ key, offset }) => `${key} ${offset}`))
  for (const partition of starts.keys())
    while (finished.has(`${view.topic}-${partition} ${starts[partition]}`)) starts[partition]!++
}
