import type { LogEvent } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { Permissions } from './access/permissions.ts'
import type { Decision, DecisionContext, FeatureRules } from './decision.ts'
import type { MetadataImage } from './image.ts'
import type { MetadataRecord } from './records.ts'

type ByApiKey<Caller> = Record<number, (context: DecisionContext, body: never, caller: Caller) => Decision<unknown>>

/** An optional feature's additions to the active controller. */
export interface ControllerFeature extends FeatureRules {
  /** Requests that no listener accepts from clients. The caller is null if its principal is not a node. */
  readonly nodeApis?: ByApiKey<NodeId | null>
  /** Requests that check the caller's permissions, which are null if authorization is disabled. */
  readonly clientApis?: ByApiKey<Permissions | null>
  /** Background work. `isDue` is called every second, and after the commit of a record of the kind `wakesOn`. */
  readonly upkeep?: {
    readonly cause: { readonly reason: string; readonly description: string }
    readonly wakesOn?: MetadataRecord['kind']
    isDue(image: MetadataImage): boolean
    records(context: DecisionContext, nowMs: number, expiryTimeMs: number): MetadataRecord[]
  }
  events?(records: readonly MetadataRecord[], before: MetadataImage): Iterable<LogEvent>
}
