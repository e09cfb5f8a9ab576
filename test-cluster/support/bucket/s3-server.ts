import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { closeSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ObjectStore } from '@kavka/kernel'
import { openObjectStore } from '@kavka/object-store'
import { bucketSettings, onLoopback, TEST_KEYS } from '@kavka/object-store/testing'
import { freePorts } from '@kavka/testkit'
import { eventually } from '../process/eventually.ts'
import { installS3Program } from './s3-programs.ts'
import type { S3Program } from './s3-programs.ts'
import { StoreProxy } from './store-proxy.ts'

export interface S3ServerOptions {
  /** Default: the variable KAVKA_TEST_STORE, or else `minio`. */
  readonly program?: S3Program
  /** With a proxy, `endpoint` and `properties` lead through it. */
  readonly proxy?: boolean
}

export const TEST_BUCKET = 'kavka'
export const TEST_REGION = 'eu-test-1'

/** A real S3 server on a free loopback port, with one empty bucket in a temporary directory. */
export class S3Server {
  readonly #directory = mkdtempSync(join(tmpdir(), 'kavka-s3-'))
  readonly #port: number
  readonly #child: ChildProcess
  readonly #exited: Promise<unknown>
  readonly #kill = (): void => void this.#child.kill('SIGKILL')
  #proxy: StoreProxy | null = null

  private constructor(program: S3Program, path: string, port: number) {
    this.#port = port
    const [id, secret] = Object.values(TEST_KEYS)
    const data = join(this.#directory, 'data')
    mkdirSync(join(data, TEST_BUCKET), { recursive: true })
    const args = {
      minio: ['server', '--quiet', '--address', `127.0.0.1:${port}`, data],
      rclone: ['serve', 's3', '--addr', `127.0.0.1:${port}`, '--auth-key', `${id},${secret}`, data],
    }[program]
    const log = openSync(join(this.#directory, 'log'), 'a')
    this.#child = spawn(path, args, {
      stdio: ['ignore', log, log],
      env: {
        HOME: this.#directory,
        AWS_EC2_METADATA_DISABLED: 'true',
        MINIO_ROOT_USER: id,
        MINIO_ROOT_PASSWORD: secret,
        MINIO_SITE_REGION: TEST_REGION,
        MINIO_UPDATE: 'off',
        MINIO_CALLHOME_ENABLE: 'off',
        MINIO_BROWSER: 'off',
      },
    })
    closeSync(log)
    this.#exited = new Promise((resolve) => this.#child.on('exit', resolve).on('error', resolve))
    process.on('exit', this.#kill)
  }

  /** Installs the program if necessary, and resolves when the bucket can be listed. */
  static async start(options: S3ServerOptions = {}): Promise<S3Server> {
    const program = options.program ?? process.env['KAVKA_TEST_STORE'] ?? 'minio'
    if (program !== 'minio' && program !== 'rclone') throw new Error('KAVKA_TEST_STORE must be minio or rclone')
    const server = new S3Server(program, installS3Program(program), (await freePorts(1))[0]!)
    try {
      await server.#ready()
      if (options.proxy === true) server.#proxy = await StoreProxy.start(server.#port)
      return server
    } catch (error) {
      const log = readFileSync(join(server.#directory, 'log'), 'utf8')
      await server.stop()
      throw new Error(`${program} did not start: ${String(error)}\n${log}`, { cause: error })
    }
  }

  get proxy(): StoreProxy {
    if (this.#proxy === null) throw new Error('the server was started without a proxy')
    return this.#proxy
  }

  get endpoint(): string {
    return `http://127.0.0.1:${this.#proxy?.port ?? this.#port}`
  }

  /** Returns the node settings for a prefix of the bucket. */
  properties(prefix: string): Record<string, string> {
    return {
      'kavka.bucket.url': `s3://${TEST_BUCKET}/${prefix}`,
      'kavka.bucket.endpoint': this.endpoint,
      'kavka.bucket.region': TEST_REGION,
      ...TEST_KEYS,
    }
  }

  /** Opens a client that bypasses the proxy, to inspect or damage objects. The caller closes it. */
  open(prefix: string, options?: Parameters<typeof openObjectStore>[2]): ObjectStore {
    const direct = { ...this.properties(prefix), 'kavka.bucket.endpoint': `http://127.0.0.1:${this.#port}` }
    return openObjectStore(bucketSettings(direct), onLoopback, options)
  }

  /** Also deletes the data. */
  async stop(): Promise<void> {
    this.#proxy?.close()
    this.#kill()
    await this.#exited
    process.off('exit', this.#kill)
    rmSync(this.#directory, { recursive: true, force: true })
  }

  async #ready(): Promise<void> {
    const store = this.open('', { backoffMs: 10 })
    const isListed = async (): Promise<true> => {
      const page = await store.list('')
      if (!page.ok) throw new Error(page.error.message)
      return true
    }
    const fatal = (): boolean => this.#child.exitCode !== null
    await eventually(isListed, { what: 'the bucket is served', everyMs: 50, fatal }).finally(() => store.close())
  }
}
