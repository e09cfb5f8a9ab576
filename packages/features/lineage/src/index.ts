/** Logs that continue another history. */
export { closingMarkers, emptyBatches, gapAndMarkers, openTransactionsOf } from './filler-batches.ts'
export { lineageRules } from './lineage-rules.ts'
