export { heldBackPartitions, type HeldBack } from './held-back.ts'
export type { OffsetRange } from './range-reader.ts'
export { storedRecords, TombstoneRouter } from './key-locations.ts'
export { RecordScan, type ScanMemory, type ScanPlan } from './record-scan.ts'
