export { RecordPrinter } from './record-printer.ts'
