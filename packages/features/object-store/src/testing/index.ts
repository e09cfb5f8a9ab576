export { bucketSettings, onLoopback, TEST_KEYS } from './bucket-settings.ts'
export { sessionCredentials } from './session-credentials.ts'
export type { SessionCredentials } from './session-credentials.ts'
