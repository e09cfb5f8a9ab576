/** The periodic work of the active controller for the replication defaults. */
import type { DecisionContext } from '../decision.ts'
import type { MetadataImage } from '../image.ts'
import type { ConfigRecord } from '../records.ts'
import { minIsrChanges } from './default-min-isr.ts'
import { orphanedNotes } from './topic-notes.ts'
import { endedGrowth } from './wanted-replicas.ts'

type Context = Pick<DecisionContext, 'image' | 'settings'>

/** Keeps a pass within one log entry. */
const CHANGES_PER_PASS_MAX = 200

/** The records must be committed atomically, after the ELR changes that they require. */
export function replicationUpkeepRecords(context: Context): ConfigRecord[] {
  return dueChanges(context).take(CHANGES_PER_PASS_MAX).toArray().flat()
}

/** Spares an idle cluster the scan of its topics. */
export class ReplicationUpkeepCheck {
  #settled: Pick<MetadataImage, 'topics' | 'configs' | 'brokers' | 'placement'> | null = null

  isDue(context: Context): boolean {
    const { topics, configs, brokers, placement } = context.image
    const last = this.#settled
    if (last?.topics === topics && last.configs === configs && last.brokers === brokers && last.placement === placement)
      return false
    const isDue = dueChanges(context).next().done !== true
    this.#settled = isDue ? null : { topics, configs, brokers, placement }
    return isDue
  }
}

function* dueChanges(context: Context): Generator<ConfigRecord[]> {
  yield* minIsrChanges(context)
  for (const record of endedGrowth(context.image, context.settings.config)) yield [record]
  for (const record of orphanedNotes(context.image)) yield [record]
}
