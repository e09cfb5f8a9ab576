/**
 * Runs the three programs of the manual's page on stream processing. They run as ES modules, stop, and continue with
 * their state as CommonJS.
 */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka, logLevel } from '@kavka/client-api'
import type { Producer } from '@kavka/client-api'
import { codeBlocks } from '../compat/code-blocks.ts'
import { eventually } from '../support/process/eventually.ts'
import { stopped, userEnvironment } from './installation.ts'
import { typeCheck } from './try-library.ts'

const PAGE = 'docs/use/stream-processing.md'
const INPUTS = ['lines', 'page-views', 'orders', 'payments']
const OUTPUTS = ['word-counts', 'views-per-minute', 'paid-orders']

interface Round {
  readonly extension: 'mts' | 'cts'
  readonly input: readonly (readonly [topic: string, key: string, value: string])[]
  readonly output: readonly string[]
}

const view = (time: string) => ['page-views', '/home', `{"time":"2025-01-01T${time}Z"}`] as const
const ROUNDS: readonly Round[] = [
  {
    extension: 'mts',
    input: [
      ['lines', 'a', 'To be or not to be'],
      ...['12:00:01', '12:01:05', '12:00:59', '12:02:30'].map(view),
      ['orders', 'A-1', '{"item":"pear"}'],
      ['orders', 'A-2', '{"item":"plum"}'],
      ['payments', 'A-1', '{"cents":120}'],
    ],
    output: [
      ...['to 1', 'be 1', 'or 1', 'not 1', 'to 2', 'be 2'],
      '/home {"minute":"2025-01-01T12:00:00.000Z","views":2}',
      'A-1 {"item":"pear","cents":120}',
    ],
  },
  {
    extension: 'cts',
    // The first view is late.
    input: [
      ['lines', 'a', 'Be'],
      ...['12:00:30', '12:01:10', '12:03:30'].map(view),
      ['payments', 'A-2', '{"cents":80}'],
    ],
    output: ['be 3', '/home {"minute":"2025-01-01T12:01:00.000Z","views":2}', 'A-2 {"item":"plum","cents":80}'],
  },
]

export async function tryStreams(folder: string, root: string, broker: string): Promise<void> {
  const programs = writePrograms(folder, broker)
  typeCheck(
    folder,
    root,
    programs.map((name) => `${name}.mts`),
  )
  const kafka = new Kafka({ brokers: [broker], logLevel: logLevel.ERROR })
  const [admin, producer, consumer] = [kafka.admin(), kafka.producer(), kafka.consumer({ groupId: 'results' })]
  const results: string[] = []
  try {
    await Promise.all([admin.connect(), producer.connect(), consumer.connect()])
    await admin.createTopics({ topics: [...INPUTS, ...OUTPUTS].map((topic) => ({ topic, numPartitions: 2 })) })
    await consumer.subscribe({ topics: OUTPUTS, fromBeginning: true })
    await consumer.run({ eachMessage: async ({ message: { key, value } }) => void results.push(`${key} ${value}`) })
    for (const round of ROUNDS) {
      await send(producer, round)
      await runUntil(
        folder,
        programs.map((name) => `${name}.${round.extension}`),
        () => results.length >= round.output.length,
      )
      assert.deepEqual(results.splice(0).sort(), round.output.toSorted())
    }
  } finally {
    await Promise.all([admin.disconnect(), producer.disconnect(), consumer.disconnect()])
  }
}

/** Returns the names of the files, without their extensions. */
function writePrograms(folder: string, broker: string): string[] {
  const programs = codeBlocks(PAGE, 'ts').filter((code) => code.includes('new KafkaStreams('))
  assert.equal(programs.length, OUTPUTS.length)
  return programs.map((program, index) => {
    const module = program.replace('127.0.0.1:9092', broker)
    const script = module.replace(/^import (.*) from (.*)/, 'const $1 = require($2)').replace(/^await /m, '')
    writeFileSync(join(folder, `streams-${index}.mts`), module)
    writeFileSync(join(folder, `streams-${index}.cts`), script)
    return `streams-${index}`
  })
}

async function send(producer: Producer, { input }: Round): Promise<void> {
  for (const [topic, key, value] of input) await producer.send({ topic, messages: [{ key, value }] })
}

async function runUntil(folder: string, files: readonly string[], isDone: () => boolean): Promise<void> {
  // The default state directory is below this one.
  const env = { ...userEnvironment(folder), XDG_STATE_HOME: folder }
  const children = files.map((file) =>
    spawn(process.execPath, [file], {
      cwd: folder,
      env,
      stdio: ['ignore', 'ignore', 'inherit'],
      timeout: 120_000,
      killSignal: 'SIGKILL',
    }),
  )
  const hasExited = (): boolean => children.some(({ exitCode }) => exitCode !== null)
  try {
    await eventually(
      () => {
        assert(!hasExited(), 'An example exited before SIGTERM')
        return isDone()
      },
      { what: `${files.join(', ')} write their results`, withinMs: 60_000, fatal: hasExited },
    )
    await Promise.all(children.map(stopped))
  } finally {
    for (const child of children) child.kill('SIGKILL')
  }
}
