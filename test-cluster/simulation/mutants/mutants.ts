/** All mutants. The simulation's invariants must detect each one. */
import { backupMutants } from './backup-mutants.ts'
import { cleanerMutants } from './cleaner-mutants.ts'
import { consumerGroupMutants } from './consumer-group-mutants.ts'
import { durabilityMutants } from './durability-mutants.ts'
import { electionMutants } from './election-mutants.ts'
import { groupMutants } from './group-mutants.ts'
import { linkMutants } from './link-mutants.ts'
import { livenessMutants } from './liveness-mutants.ts'
import { metadataMutants } from './metadata-mutants.ts'
import type { Mutant } from './mutant.ts'
import { placementMutants } from './placement-mutants.ts'
import { quorumMutants } from './quorum-mutants.ts'
import { replicationMutants } from './replication-mutants.ts'
import { requestMutants } from './request-mutants.ts'
import { shareGroupMutants } from './share-group-mutants.ts'
import { storageMutants } from './storage-mutants.ts'
import { streamsGroupMutants } from './streams-group-mutants.ts'
import { tieringMutants } from './tiering-mutants.ts'
import { transactionMutants } from './transaction-mutants.ts'
import { trashMutants } from './trash-mutants.ts'

export const mutants: readonly Mutant[] = [
  ...quorumMutants,
  ...metadataMutants,
  ...electionMutants,
  ...livenessMutants,
  ...replicationMutants,
  ...storageMutants,
  ...cleanerMutants,
  ...durabilityMutants,
  ...groupMutants,
  ...consumerGroupMutants,
  ...streamsGroupMutants,
  ...shareGroupMutants,
  ...requestMutants,
  ...transactionMutants,
  ...trashMutants,
  ...placementMutants,
  ...tieringMutants,
  ...backupMutants,
  ...linkMutants,
]
