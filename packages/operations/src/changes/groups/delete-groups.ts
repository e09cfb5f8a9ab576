/** Deletes empty groups with their offsets. A group that cannot be deleted does not stop the others. */
import { BrokerError, deleteGroup } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { redriveGroupOf } from '@kavka/protocol'
import { counted, enumerated } from '../../diagnosis/wording.ts'
import { lagsOf } from '../../admin/log-extents.ts'
import type { Change } from '../change.ts'
import type { Effect, Refusal } from '../plan.ts'
import { READ_TIMEOUT } from '../topics/existing-topics.ts'
import { storedOffsets } from '../../admin/stored-offsets.ts'
import { absentRefusal, groupState, groupTarget, membersRefusal } from './group-state.ts'
import type { StoredOffset } from '../../admin/stored-offsets.ts'
import type { GroupState } from './group-state.ts'

export interface GroupToDelete {
  readonly name: string
  /** Null if the group could not be described. */
  readonly state: GroupState | null
  readonly offsets: readonly StoredOffset[]
  readonly lag: number | null
}

export const deleteGroupsChange: Change<
  { readonly groups: readonly string[] },
  readonly GroupToDelete[],
  readonly string[],
  readonly { readonly group: string; readonly error: BrokerError | null }[]
> = {
  read: (client, { groups }, isShown) =>
    Promise.all(Array.from(new Set(groups), (name) => describe(client, name, isShown))),

  plan(_, groups) {
    const refusals = groups.flatMap((group) => refusalOf(group) ?? [])
    const isRefused = refusals.length === groups.length
    const names = groups.map(({ name }) => name)
    return {
      summary: `Delete group${names.length === 1 ? '' : 's'} ${enumerated(names)}`,
      targets: groups.map(({ name, state, offsets }) =>
        state?.memberCount ? groupTarget(name, 'active', []) : groupTarget(name, state?.type ?? 'unknown', offsets),
      ),
      effects: isRefused ? [] : groups.flatMap((group) => [...effectsOf(group)]),
      unknown: groups.flatMap(({ name, state }) =>
        state === null ? `The offsets of group ${name} could not be read.` : [],
      ),
      refusals: isRefused ? refusals : [],
      steps: names,
    }
  },

  async apply(client, groups) {
    const results = []
    for (const group of groups) {
      try {
        await deleteGroup(client, group)
        results.push({ group, error: null })
      } catch (error) {
        if (!(error instanceof BrokerError)) throw error
        results.push({ group, error })
      }
    }
    return results
  },
}

async function describe(client: KafkaClient, name: string, isShown: boolean): Promise<GroupToDelete> {
  try {
    const state = await groupState(client, name)
    const offsets = await storedOffsets(client, name, state.type, { requireStable: false })
    const [lag = null] = isShown ? await lagsOf(client, [offsets], READ_TIMEOUT.timeoutMs) : []
    return { name, state, offsets, lag }
  } catch (error) {
    if (error instanceof BrokerError) return { name, state: null, offsets: [], lag: null }
    throw error
  }
}

function refusalOf({ name, state }: GroupToDelete): Refusal | null {
  if (state?.type === 'absent') return absentRefusal(name)
  return state?.memberCount ? membersRefusal(name, state.memberCount) : null
}

function* effectsOf(group: GroupToDelete): Iterable<Effect> {
  const { name, state, offsets, lag } = group
  const refusal = refusalOf(group)
  if (refusal !== null) return yield { kind: 'affects', text: `Not deleted: ${refusal.text}` }
  if (offsets.length === 0) return yield { kind: 'deletes', text: `Deletes group ${name}.` }
  const topics = [...new Set(offsets.map(({ topic }) => topic))]
  const text = `Deletes group ${name} and its offsets in ${counted(offsets.length, 'partition')} of ${enumerated(topics)} (lag ${lag ?? 'unknown'}).`
  yield { kind: 'deletes', text, count: offsets.length }
  const queue = topics.find((topic) => redriveGroupOf(topic) === name)
  const setting = `${state?.type === 'share' ? 'share.' : ''}auto.offset.reset`
  if (queue !== undefined) yield { kind: 'repeats', text: `The next redrive of ${queue} sends all its records again.` }
  else
    yield { kind: 'affects', text: `A consumer that returns starts at ${setting}, so it can skip or repeat records.` }
  if (state?.application?.changelogTopics.length)
    yield {
      kind: 'affects',
      text: `The streams application keeps its state. To delete both, run "kavka streams reset ${name}".`,
    }
}
