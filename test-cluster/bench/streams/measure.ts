/** Runs the workloads, each input on a node of its own, and checks their output. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { freshName, succeeded } from '../../compat/check.ts'
import { loggingFlag, runCommand, streamsClasspath } from '../../support/apache-kafka/kafka-tools.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { Topics } from './topics.ts'
import type { Input, Workload } from './topics.ts'

export const WORKLOADS: readonly Workload[] = ['count', 'window', 'join']
const TIMEOUT_MS = 1_800_000
const PROPERTIES = { 'min.insync.replicas': '1', 'group.streams.initial.rebalance.delay.ms': '0' }

export type Library = 'Kafka Streams' | 'baseline' | 'kavka/streams'

/** An input whose topics are filled. */
export interface Source extends Input {
  readonly bootstrap: string
  readonly topics: Topics
}

export interface Job {
  readonly source: Source
  readonly workload: Workload
}

export interface Sample {
  readonly library: Library
  readonly workload: Workload
  readonly keys: number
  /** Microseconds per record, for all threads during the second half of the records. */
  readonly warmCpu: number
  /** The part of `warmCpu` that the JVM's compiler threads took. */
  readonly warmCompilerCpu: number
  /** Of the process so far, in megabytes. */
  readonly peakRss: number
}

interface Usage {
  readonly warmCpuUs: number
  readonly warmCompilerUs?: number
  readonly cpuUs: number
  readonly peakKibibytes: number
}

export class StreamsBench implements AsyncDisposable {
  readonly #releases = new AsyncDisposableStack()
  readonly #home = mkdtempSync(join(tmpdir(), 'kavka-bench-streams-'))
  readonly #commands = new Map<Library, readonly [string, ...string[]]>()
  readonly #baseline: string

  /** `baseline` is the built checkout of that library. */
  constructor(baseline = '') {
    this.#baseline = baseline
    this.#releases.defer(() => rmSync(this.#home, { recursive: true, force: true }))
  }

  async prepare(input: Input): Promise<Source> {
    const cluster = await ProcessCluster.start({ nodes: 1, properties: PROPERTIES })
    this.#releases.defer(() => cluster.dispose())
    const topics = new Topics(cluster.bootstrap, input.records)
    await topics.fill(input)
    return { ...input, bootstrap: cluster.bootstrap, topics }
  }

  /** Runs the jobs one after the other in one new process. */
  async run(library: Library, jobs: readonly Job[]): Promise<Sample[]> {
    const [command, ...args] = this.#commands.getOrInsertComputed(library, () => this.#commandOf(library))
    const runs = jobs.map((job) => ({ ...job, application: freshName(job.workload) }))
    for (const { source, workload, application } of runs) {
      await source.topics.create(application)
      args.push(workload, source.bootstrap, application, join(this.#home, 'state'), String(source.records))
    }
    const lines = succeeded(await runCommand(command, args, '', TIMEOUT_MS)).split('\n')
    const usages = lines.filter((line) => line.startsWith('{"warmCpuUs"')).map((line) => JSON.parse(line) as Usage)
    assert.equal(usages.length, runs.length, `${library} did not report every job`)
    const samples: Sample[] = []
    for (const [index, { source, workload, application }] of runs.entries()) {
      const { warmCpuUs, warmCompilerUs = 0, cpuUs, peakKibibytes } = usages[index]!
      const { records, keys, topics } = source
      const [warmCpu, peakRss] = [warmCpuUs / (records / 2), (peakKibibytes * 1_024) / 1e6]
      const outputs = await topics.check(workload, application)
      const overallUs = (cpuUs - (usages[index - 1]?.cpuUs ?? 0)) / records
      const cpu = `${warmCpu.toFixed(1)} µs warm, ${overallUs.toFixed(1)} µs overall`
      console.error(`${library}, ${workload}: ${cpu}, ${peakRss.toFixed(0)} MB, ${outputs} output records`)
      samples.push({ library, workload, keys, warmCpu, warmCompilerCpu: warmCompilerUs / (records / 2), peakRss })
    }
    return samples
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#releases.disposeAsync()
  }

  #commandOf(library: Library): readonly [string, ...string[]] {
    if (library === 'kavka/streams') return [process.execPath, join(import.meta.dirname, 'workload.mjs')]
    if (library === 'baseline')
      return [process.execPath, join(this.#baseline, 'test-cluster/bench/streams/workload.mjs')]
    const classpath = streamsClasspath()
    // Java's source launcher would add the compiler to the measured memory.
    execFileSync('javac', [
      '-proc:none',
      '-cp',
      classpath,
      '-d',
      this.#home,
      join(import.meta.dirname, 'Workload.java'),
    ])
    return ['java', loggingFlag, '-cp', this.#home + delimiter + classpath, 'Workload']
  }
}
