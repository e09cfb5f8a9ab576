export { parseFilter } from './filter-syntax.ts'
export { predicateOf, type RecordPredicate } from './filter.ts'
