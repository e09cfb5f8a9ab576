export * from './record-decoder.ts'
export * from './record-encoder.ts'
