/** Checks that a node keeps working after its package is removed, and that it starts with a corrupt compile cache. */
import { execFileSync } from 'node:child_process'
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually } from '../../support/process/eventually.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

const project = join(__dirname, '../../..')
let directory: string

beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), 'kavka-upgraded-'))))
afterEach(() => rmSync(directory, { recursive: true, force: true }))

test('a node serves metrics, compressed records and compaction after its package was removed', async () => {
  const installed = join(directory, 'installed')
  mkdirSync(installed)
  symlinkSync(join(project, 'node_modules'), join(installed, 'node_modules'))
  for (const part of ['bin', 'dist/bundle']) {
    const filter = (path: string): boolean => !path.endsWith('.map')
    cpSync(join(project, 'packages/kavka', part), join(installed, 'packages/kavka', part), { recursive: true, filter })
  }
  const cluster = await ProcessCluster.create({
    nodes: 1,
    properties: { 'log.cleaner.backoff.ms': '100', 'log.flush.offset.checkpoint.interval.ms': '100' },
  })
  const kavka = (command: string): string => {
    const env = { ...process.env, KAVKA_BROKERS: cluster.bootstrap }
    return execFileSync(process.execPath, [kavkaCommand, ...command.split(' ')], { env, encoding: 'utf8' })
  }
  try {
    cluster.node(1).command = join(installed, 'packages/kavka/bin/kavka.cjs')
    await cluster.startAll()
    rmSync(installed, { recursive: true })

    expect(await (await fetch(`${cluster.httpAddress(1)}/metrics`)).text()).toContain('process_cpu_seconds_total')
    const configs = ['cleanup.policy=compact', 'compression.type=snappy', 'segment.ms=1', 'min.cleanable.dirty.ratio=0']
    kavka(`topic create state --partitions 1 ${configs.map((config) => `--config ${config}`).join(' ')}`)
    for (const record of ['a old', 'a new', 'b last']) kavka(`produce state --key ${record}`)
    await eventually(() => kavka('consume state --end') === 'a\tnew\nb\tlast\n', { what: 'the log is compacted' })
  } finally {
    await cluster.dispose()
  }
}, 60_000)

test('a corrupt compile cache does not prevent a start', async () => {
  const cluster = await ProcessCluster.start({
    nodes: 1,
    launching: () => ({ environment: { NODE_COMPILE_CACHE: directory } }),
  })
  try {
    await cluster.node(1).signal('SIGTERM')
    const files = readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => join(directory, name))
    const largest = files.toSorted((one, other) => statSync(other).size - statSync(one).size)[0]!
    const bytes = readFileSync(largest)
    expect(bytes.length).toBeGreaterThan(100_000)
    writeFileSync(largest, bytes.fill(0, bytes.length >> 1, (bytes.length >> 1) + 4096))
    await cluster.startAll()
    expect(cluster.node(1).isRunning).toBe(true)
  } finally {
    await cluster.dispose()
  }
}, 60_000)

test('a command replaces its corrupt code cache', () => {
  const env = { ...process.env, NODE_COMPILE_CACHE: directory }
  const run = (): string => execFileSync(process.execPath, [kavkaCommand, 'completion', 'bash'], { env }).toString()
  const expected = run()
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' })
  const file = join(
    directory,
    names.find((name) => name.includes('kavka-'))!,
  )
  const { ino, size } = statSync(file)
  expect(run()).toBe(expected)
  expect(statSync(file).ino).toBe(ino)

  writeFileSync(file, readFileSync(file).fill(0xff, size >> 1, (size >> 1) + 4096))
  expect(run()).toBe(expected)
  expect(statSync(file).ino).not.toBe(ino)
})
