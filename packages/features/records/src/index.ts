/** Selects, decodes, filters, prints and encodes records for the commands, the console and the REST Proxy. */
export * from './binary.ts'
export * from './codecs/index.ts'
export * from './filter/index.ts'
export * from './json/index.ts'
export * from './json-lines/index.ts'
export * from './print/index.ts'
export * from './scan/index.ts'
export * from './transfer/index.ts'
