export { PrintBuffer } from './print-buffer.ts'
export { RecordPrinter } from './record-printer.ts'
