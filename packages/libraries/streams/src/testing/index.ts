/** The internals that the cluster simulation and the comparison with Java need. */
export { Application } from '../runtime/application.ts'
export { topologyField } from '../runtime/group/heartbeat-fields.ts'
export { cellPrefixOf, readCheckpoints } from '../state/checkpoints.ts'
export { rangeOfPrefix } from '../state/disk.ts'
export type { Disk, DiskWrite } from '../state/disk.ts'
export { MemoryDisk } from '../state/memory-disk.ts'
export { compile } from '../topology/compile.ts'
export { casesOf, inputTopicsOf, replay, TOPOLOGY_NAMES, transcriptLine } from './transcript.ts'
