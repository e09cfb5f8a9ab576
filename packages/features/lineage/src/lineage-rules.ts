import type { LineageRules } from '@kavka/replication'
import { acceptsPosition, clientEpochEnd, linkEpochEnd } from './epoch-ends.ts'
import { mustRewind, prepareLog } from './prepare-log.ts'
import type { LineagePorts } from './prepare-log.ts'
import { producerIdCollision } from './producer-id-collision.ts'

export function lineageRules(ports: LineagePorts): LineageRules {
  return {
    prepareLog: (replica, occasion) => prepareLog(replica, occasion, ports),
    mustRewind,
    acceptsPosition,
    epochEnd: (replica, query) => (query.isLink === true ? linkEpochEnd : clientEpochEnd)(replica, query.leaderEpoch),
    duplicateError: ({ links }, ...duplicate) => (links.topics.size > 0 ? producerIdCollision(...duplicate) : null),
  }
}
