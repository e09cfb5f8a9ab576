/** The parts of a node that its controller uses. */
import type { Logger, Random, Scheduler } from '@kavka/kernel'
import type { MetadataLoader } from '../loader/metadata-loader.ts'
import type { LivenessProbe } from '../ports.ts'
import type { AuditTrail } from '../audit/audit-trail.ts'
import type { RecordCodec } from '../metadata/record-codec.ts'
import type { Quorum } from '../quorum/driver-contract.ts'
import type { VoterAddresses } from '../voters/voter-changes.ts'

export interface QuorumControllerDependencies {
  readonly quorum: Pick<
    Quorum,
    'state' | 'role' | 'logEndOffset' | 'append' | 'appendVoters' | 'knownEverywhere' | 'resign'
  >
  readonly addresses: VoterAddresses
  /** This node's loader. Decisions are based on the image that it has replayed. */
  readonly loader: MetadataLoader
  readonly codec: RecordCodec
  readonly probe: LivenessProbe
  readonly scheduler: Scheduler
  /** The clock for stored timestamps and their expiry. Defaults to `scheduler`. */
  readonly calendar?: Scheduler
  readonly random: Random
  readonly log: Logger
  readonly audit: AuditTrail
  /** Stops the node. */
  readonly fail?: (cause: Error) => void
}
