import { clientMutants } from './client-mutants.ts'
import { controllerMutants } from './controller-mutants.ts'
import { directoryMutants } from './directory-mutants.ts'
import { featureMutants } from './feature-mutants.ts'
import { groupMutants } from './group-mutants.ts'
import type { Mutant } from './mutant.ts'
import { networkMutants } from './network-mutants.ts'
import { producerMutants } from './producer-mutants.ts'
import { quorumMutants } from './quorum-mutants.ts'
import { recordMutants } from './record-mutants.ts'
import { replicationMutants } from './replication-mutants.ts'
import { rollMutants } from './roll-mutants.ts'
import { schemaMutants } from './schema-mutants.ts'
import { securityMutants } from './security-mutants.ts'
import { storageMutants } from './storage-mutants.ts'
import { streamsMutants } from './streams-mutants.ts'
import { transportMutants } from './transport-mutants.ts'

export const mutants: readonly Mutant[] = [
  ...quorumMutants,
  ...controllerMutants,
  ...replicationMutants,
  ...storageMutants,
  ...rollMutants,
  ...directoryMutants,
  ...networkMutants,
  ...producerMutants,
  ...groupMutants,
  ...featureMutants,
  ...streamsMutants,
  ...transportMutants,
  ...securityMutants,
  ...clientMutants,
  ...schemaMutants,
  ...recordMutants,
]
