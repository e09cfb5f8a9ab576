// `npm run bench -- apply [--topics N]`: plans and creates topics with five ACLs each on three new nodes. The exit code
// is 1 if a target is missed, or if a broker is fenced or demoted.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { ProcessCluster } from '../support/process/process-cluster.ts'
import { runKavka } from '../support/process/run-kavka.ts'

const { values } = parseArgs({ options: { topics: { type: 'string', default: '1000' } } })
const count = Number(values.topics)
if (!Number.isInteger(count) || count < 1) throw new Error('--topics must be a positive integer')

const PLAN_SECONDS_MAX = 2
const CREATION_SECONDS_MAX = 10
const TOPICS_PER_USER = 10

const directory = mkdtempSync(join(tmpdir(), 'kavka-apply-'))
const file = join(directory, 'cluster.yaml')
const cluster = await ProcessCluster.start({
  nodes: 3,
  properties: {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  },
})
try {
  writeFileSync(file, fileText())
  const logs = (): string[] => [1, 2, 3].map((id) => cluster.node(id).log())
  await timed('until the nodes run', 'cluster health --wait --min-brokers 3')
  const before = logs()
  console.log(`${count} topics with one partition and three replicas, and ${5 * count} ACLs`)
  await timed('plan', `apply ${file} --dry-run`, PLAN_SECONDS_MAX)
  await timed('plan and create', `apply ${file}`, CREATION_SECONDS_MAX)
  await timed('until healthy', 'cluster health --wait --timeout 60s')
  await timed('plan again, unchanged', `apply ${file} --check`, PLAN_SECONDS_MAX)
  const events = logs()
    .flatMap((log, index) => log.slice(before[index]!.length).split('\n'))
    .filter((line) => /"broker-fenced"|"isDemoted":true/.test(line))
  console.log([`Fenced or demoted brokers: ${events.length}`, ...events].join('\n'))
  if (events.length > 0) process.exitCode = 1
} finally {
  await cluster.dispose()
  rmSync(directory, { recursive: true })
}

async function timed(title: string, line: string, secondsMax?: number): Promise<void> {
  const startMs = performance.now()
  const { status, stdout, stderr } = await runKavka(cluster.bootstrap, line)
  const seconds = (performance.now() - startMs) / 1_000
  if (status !== 0) throw new Error(`kavka ${line} exited with ${status}: ${stderr}${stdout.slice(0, 2_000)}`)
  console.log(`${title.padEnd(22)} ${seconds.toFixed(2)} s${secondsMax ? ` (target: ${secondsMax} s)` : ''}`)
  if (seconds > (secondsMax ?? Infinity)) process.exitCode = 1
}

function fileText(): string {
  const names = Array.from({ length: count }, (_, index) => `topic-${index}`)
  const topics = names.map(
    (name) => `  ${name}:\n    partitions: 1\n    replicas: 3\n    config:\n      retention.ms: 3d\n`,
  )
  const users = Array.from(
    Map.groupBy(names, (_, index) => Math.floor(index / TOPICS_PER_USER)),
    ([id, own]) =>
      `  writer-${id}:\n    produces: [${own.join(', ')}]\n` +
      `  reader-${id}:\n    consumes: [${own.join(', ')}]\n    groups: [${own.join(', ')}]\n`,
  )
  return `topics:\n${topics.join('')}users:\n${users.join('')}`
}
