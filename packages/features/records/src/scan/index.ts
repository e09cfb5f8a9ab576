export type { OffsetRange } from './range-reader.ts'
export { RecordScan, type ScanPlan } from './record-scan.ts'
