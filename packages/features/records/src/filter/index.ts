export { parseFilter } from './filter-syntax.ts'
export { isTimeZone } from './filter-time.ts'
export { predicateOf, type RecordPredicate } from './filter.ts'
