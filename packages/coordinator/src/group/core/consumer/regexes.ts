import type { Now } from '../../../runtime/coordinator-core.ts'
import type { GroupContext } from '../group-context.ts'
import type { WriteBatch } from '../../../runtime/write-batch.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { assignWhenDue, renewEpoch } from './group-epoch.ts'
import { RegexMatching } from './regex-matching.ts'

/** Lets the event loop run between slices. */
const SLICE_PAUSE_MS = 1

interface Requester {
  readonly memberId: string
  maySee(topic: string): boolean
}

/**
 * Resolves the group's regexes when a regex is new, when topics have changed, and once per
 * `group.consumer.regex.refresh.interval.ms`. Returns whether subscriptions changed. With many topics, the resolution
 * continues in the background, and members see the result on a later heartbeat.
 */
export function matchRegexes(
  context: GroupContext,
  batch: WriteBatch,
  group: ConsumerGroup,
  requester: Requester,
  now: Now,
): boolean {
  const isForgotten = forgetUnused(batch, group)
  const regex = group.members.get(requester.memberId)?.topicRegex ?? ''
  if (regex === '' || group.matching !== null || !isDue(context, group, regex, now)) return isForgotten
  group.matching = new RegexMatching(group.wantedRegexes, context.image(), (topic) => requester.maySee(topic))
  group.matchedAtMs = now.wallMs
  return matchSlice(context, batch, group, now) || isForgotten
}

function isDue({ options }: GroupContext, group: ConsumerGroup, regex: string, now: Now): boolean {
  if (!group.regexes.has(regex) || group.matchedAtMs === null) return true
  return Math.abs(now.wallMs - group.matchedAtMs) >= options.groupConsumerRegexRefreshIntervalMs
}

/** Matches the next slice. Returns true if matching is complete and changed a subscription. */
function matchSlice(context: GroupContext, batch: WriteBatch, group: ConsumerGroup, now: Now): boolean {
  const { matching } = group
  if (matching === null) return false
  if (!matching.step()) {
    context.timers.schedule(group.matchingTimer, now.monotonicMs + SLICE_PAUSE_MS)
    return false
  }
  group.matching = null
  // If the write fails, the next heartbeat resolves the regexes again.
  batch.onRollback(() => {
    group.matchedAtMs = null
  })
  const wanted = group.wantedRegexes
  let isNew = false
  for (const [regex, resolved] of matching.result(now.wallMs)) {
    const before = group.regexes.get(regex)
    if (!wanted.has(regex) || before?.topics.join('\n') === resolved.topics.join('\n')) continue
    group.change(batch, { kind: 'regex', regularExpression: regex, value: resolved })
    if (resolved.topics.length > 0 || before !== undefined || hasTopics(group, regex)) isNew = true
  }
  return isNew
}

/** Whether a subscriber of this regex already has partitions from another regex or from topic names. */
function hasTopics(group: ConsumerGroup, regex: string): boolean {
  for (const [memberId, { topicRegex }] of group.members)
    if (topicRegex === regex && group.targetOf(memberId).size > 0) return true
  return false
}

/** Runs when the timer of the next slice fires. */
export function continueMatching(context: GroupContext, batch: WriteBatch, group: ConsumerGroup, now: Now): void {
  if (!matchSlice(context, batch, group, now)) return
  renewEpoch(context, batch, group, { reason: 'regex-resolved' })
  assignWhenDue(context, batch, group, now)
}

/** Deletes the regexes that no member uses. Returns whether there were any. */
export function forgetUnused(batch: WriteBatch, group: ConsumerGroup): boolean {
  if (group.regexes.size === 0) return false
  const wanted = group.wantedRegexes
  const unused = [...group.regexes.keys()].filter((regex) => !wanted.has(regex))
  group.change(batch, ...unused.map((regex) => ({ kind: 'regex', regularExpression: regex, value: null }) as const))
  return unused.length > 0
}
