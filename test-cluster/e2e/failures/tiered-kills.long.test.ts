/** `KAVKA_TEST_STORE=rclone` runs this test on a store that ignores conditional writes. */
import { S3Server } from '../../support/bucket/s3-server.ts'
import { killBrokers } from '../../scenarios/kill/kill-brokers.ts'

/** The first run downloads the server. */
const START_MS = 300_000
let store: S3Server

beforeAll(async () => void (store = await S3Server.start({ proxy: true })), START_MS)
afterAll(() => store.stop())

test('every acknowledged record is read from the bucket after kills and an outage of the store', async () => {
  const { verdict } = await killBrokers({ kills: 2, seed: 1, store })
  expect(verdict).toMatchObject({ lost: 0, duplicated: 0, reordered: 0 })
}, 180_000)
