export * from './line-reader.ts'
export * from './line-writer.ts'
export type * from './lines.ts'
