export type * from '../../../src/contracts/index.ts'
export { commands } from '../../../src/contracts/commands.ts'
export { integerOf, isBinaryText } from '@kavka/records/binary'
