/** A real single-node Kubernetes in private namespaces (node.sh), and the commands that run inside them. */
import { spawn } from 'node:child_process'
import type { ChildProcess, ChildProcessWithoutNullStreams } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { eventually } from '../../support/process/eventually.ts'
import { saveImage } from '../containers/images.ts'
import type { ImageOptions } from '../containers/images.ts'
import { buildKavkaImage, buildPauseImage, tools, toolsPath } from './tools.ts'

export class Kubernetes {
  readonly #work = mkdtempSync(join(tmpdir(), 'kavka-kubernetes-'))
  readonly #environment = {
    PATH: `${toolsPath}:${process.env['PATH']}`,
    HOME: this.#work,
    KUBECONFIG: join(this.#work, 'kubeconfig'),
  }
  readonly #node: ChildProcess
  readonly #ended: Promise<unknown>
  #output = ''

  /** The node also ends if this process is killed, because its standard input then closes. kubeadm's TTL is 30 s. */
  constructor(dnsTtlSeconds = 30) {
    const env = { ...this.#environment, DNS_TTL: String(dnsTtlSeconds) }
    const script = fileURLToPath(new URL('node.sh', import.meta.url))
    this.#node = spawn('bash', [script, this.#work, tools], { env, detached: true })
    for (const stream of [this.#node.stdout!, this.#node.stderr!])
      stream.on('data', (chunk: Buffer) => (this.#output += chunk.toString()))
    this.#ended = once(this.#node, 'exit')
  }

  async ready(): Promise<void> {
    const isReady = (): boolean => {
      if (!existsSync(join(this.#work, 'ready'))) throw new Error(`node.sh has printed: ${this.#output}`)
      return true
    }
    const fatal = (): boolean => this.#node.exitCode !== null
    await eventually(isReady, { what: 'Kubernetes starts', withinMs: 300_000, everyMs: 500, fatal })
    await this.#import(buildPauseImage)
  }

  async stop(): Promise<void> {
    this.#node.stdin!.end()
    await this.#ended
  }

  importDockerfileImage(name: string, options: ImageOptions = {}): Promise<void> {
    return this.#import((directory) => {
      const archive = join(directory, 'image.tar')
      saveImage(name, archive, options)
      return archive
    })
  }

  importKavkaImage(checkout: string, name: string): Promise<void> {
    return this.#import((directory) => buildKavkaImage(directory, checkout, name))
  }

  /** Returns a new directory that is deleted with the node. */
  directory(): string {
    const directory = mkdtempSync(join(this.#work, 'directory-'))
    chmodSync(directory, 0o755)
    return directory
  }

  /** Starts a command that sees the pod network and resolves names through the cluster's DNS server. */
  spawn(command: readonly string[]): ChildProcessWithoutNullStreams {
    const unshare = readFileSync(join(this.#work, 'unshare.pid'), 'utf8').trim()
    const namespaces = ['--target', unshare, '--net', '--mount', `--pid=/proc/${unshare}/ns/pid_for_children`]
    return spawn('nsenter', [...namespaces, ...command], { env: this.#environment })
  }

  /** Resolves with the standard output. Rejects with all output if the command fails. */
  async run(command: readonly string[], input = ''): Promise<string> {
    const child = this.spawn(command)
    child.stdin.end(input === '' ? undefined : input)
    const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')])
    if (child.exitCode !== 0) throw new Error(`${command.join(' ')} failed:\n${stdout}${stderr}`)
    return stdout
  }

  async create(...items: readonly object[]): Promise<void> {
    await this.run(['kubectl', 'create', '--filename', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))
  }

  async #import(build: (directory: string) => string): Promise<void> {
    const directory = this.directory()
    await this.run(['ctr', '--namespace', 'k8s.io', 'images', 'import', build(directory)])
    rmSync(directory, { recursive: true })
  }
}
