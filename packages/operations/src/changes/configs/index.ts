export { alterConfigsChange } from './alter-configs.ts'
export type { ConfigAlteration } from './alter-configs.ts'
export { requireRunning } from './config-evidence.ts'
export type { ResourceSettings } from './setting-changes.ts'
