export { bucketSettings, onLoopback, TEST_KEYS } from './bucket-settings.ts'
