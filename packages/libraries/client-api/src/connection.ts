/** The connection options of `kavka/client`, for other libraries of this repository. This entry is not published. */
export { abortable } from './base/abortable.ts'
export { numberOf } from './base/arguments.ts'
export { createContext } from './base/context.ts'
export type { ClientContext } from './base/context.ts'
export { Emitter } from './base/emitter.ts'
export { CONNECTION_OPTIONS } from './base/options.ts'
export { StallLog } from './base/stall-log.ts'
