// `npm run scenario -- kill [--kills N] [--seed S] [--store minio|rclone]`: repeatedly kills a random node under load
// and reports the write outages. With a store, the topic is tiered.
import { parseArgs } from 'node:util'
import { S3Server } from '../../support/bucket/s3-server.ts'
import { distribution, killBrokers } from './kill-brokers.ts'

const { values } = parseArgs({
  options: { kills: { type: 'string', default: '50' }, seed: { type: 'string' }, store: { type: 'string' } },
})
const seed = values.seed === undefined ? Date.now() % 2 ** 31 : Number(values.seed)
console.log(`SEED=${seed}`)
const program = values.store
if (program !== undefined && program !== 'minio' && program !== 'rclone')
  throw new Error('--store must be minio or rclone')
const store = program && (await S3Server.start({ program, proxy: true }))
const options = { kills: Number(values.kills), seed, store, log: (line: string) => console.log(line) }
const report = await killBrokers(options).finally(() => store?.stop())
console.log(`longest gap in acknowledged writes after a kill: ${distribution(report.gapsMs)}`)
console.log(JSON.stringify(report.verdict))
process.exitCode = report.verdict.lost + report.verdict.duplicated + report.verdict.reordered === 0 ? 0 : 1
