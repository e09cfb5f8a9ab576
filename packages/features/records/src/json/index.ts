export { jsonLayoutOf, scanJson } from './json-scanner.ts'
export type { JsonRange, MemberSelector } from './json-scanner.ts'
export { compact, isJson } from './json-text.ts'
