/** The hosts, network, bucket and installations of the rehearsal, set up as the manual describes. */
import { execFile, execFileSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { appendFileSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { readPropertiesFile } from '@kavka/client'
import type { ClientProperties } from '@kavka/client'
import { compileDelayLine } from '../../chaos/machine/delay-line.ts'
import { NodeNetwork } from '../../chaos/machine/node-network.ts'
import { installIn, pack } from '../../package/installation.ts'
import { S3Server } from '../../support/bucket/s3-server.ts'
import { startDelayingProxy } from '../../support/process/delaying-proxy.ts'
import { buildOf, commandIn, LATEST_RELEASE, repository } from '../../support/process/released-build.ts'
import { CLIENT_PORT, Host, HTTP_PORT, VOTER_IDS } from './host.ts'

const SPARE_ID = 4
const LINK_ROUND_TRIP_MS = 1
const BUCKET_PORT = 9000
const BUCKET_ROUND_TRIP_MS = 20
const COMMAND_MS_MAX = 10 * 60_000

export class Site {
  readonly directory = mkdtempSync(join(tmpdir(), 'kavka-rehearsal-'))
  readonly caFile = join(this.directory, 'nodes/security/authority.pem')
  readonly targetsFile = join(this.directory, 'targets.json')
  /** All application users share it. */
  readonly password = randomUUID()
  readonly passwordFile = join(this.directory, 'password')
  /** The three nodes, and then a broker that runs only during a rebalance. */
  readonly hosts: Host[] = []
  bucketUrl = ''
  readonly #adminFile = join(this.directory, 'nodes/security/admin.properties')
  readonly #undoSteps: (() => unknown)[] = [() => rmSync(this.directory, { recursive: true, force: true })]
  /** The `kavka` command of the operator. */
  #command = ''
  #currentRelease = ''

  get nodes(): readonly Host[] {
    return this.hosts.slice(0, VOTER_IDS.length)
  }

  get spare(): Host {
    return this.hosts[SPARE_ID - 1]!
  }

  get bootstrap(): string {
    return this.nodes.map(({ address }) => `${address}:${CLIENT_PORT}`).join(',')
  }

  /** The connection settings of an application's user. */
  get applicationProperties(): ClientProperties {
    const login = `org.apache.kafka.common.security.scram.ScramLoginModule required username="kavka" password="${this.password}";`
    return { ...readPropertiesFile(this.#adminFile), 'bootstrap.servers': this.bootstrap, 'sasl.jaas.config': login }
  }

  /** Starts a secured cluster of the latest release, with its backup. Call `dispose` even if this fails. */
  async start(logDirectory: string): Promise<void> {
    execFileSync('npm', ['run', '--silent', 'prepack'], { cwd: repository, stdio: 'inherit' })
    this.#currentRelease = this.#install('current', repository)
    this.#command = this.#install('previous', resolve(buildOf(LATEST_RELEASE, console.log), '../../../..'))
    const delay = { program: compileDelayLine(this.directory), roundTripMs: LINK_ROUND_TRIP_MS }
    const network = NodeNetwork.create(SPARE_ID, delay)
    this.#undoSteps.push(() => network.remove())
    const bucket = await this.#startBucket(network.clientHost)
    mkdirSync(join(this.directory, 'nodes'))
    for (const nodeId of [...VOTER_IDS, SPARE_ID]) {
      const host = new Host({ nodeId, network, directory: this.directory, logDirectory, bucket })
      host.process.command = this.#command
      this.hosts.push(host)
      this.#undoSteps.push(() => host.dispose())
    }
    writeFileSync(this.passwordFile, this.password)
    this.scrape(this.nodes)
    await this.secure()
    await Promise.all(this.nodes.map((node) => node.start()))
    await this.untilHealthy()
    this.setOnNodes('kavka.cluster.creation.enable=false')
    await this.kavka('config set broker all kavka.backup.enable=true')
  }

  /** Each node runs the new release, with its default replication, from its next start. */
  installCurrentRelease(): void {
    this.#command = this.#currentRelease
    for (const host of this.hosts) {
      host.process.command = this.#command
      host.useDefaultReplication()
    }
  }

  /** Takes effect at the next start. A later line of a properties file overrides an earlier one. */
  setOnNodes(setting: string): void {
    for (const { propertiesFile } of this.nodes) appendFileSync(propertiesFile, `${setting}\n`)
  }

  /** Sets the targets of Prometheus. */
  scrape(hosts: readonly Host[]): void {
    const targets = hosts.map(({ address }) => `${address}:${HTTP_PORT}`)
    writeFileSync(`${this.targetsFile}.new`, JSON.stringify([{ targets }]))
    renameSync(`${this.targetsFile}.new`, this.targetsFile)
  }

  /** A later call renews the nodes' certificates. */
  async secure(): Promise<void> {
    await this.#run(['secure', join(this.directory, 'nodes'), '--acls'])
  }

  /** Runs a command as the administrator. Resolves with its output, and rejects if it fails. */
  kavka(line: string): Promise<string> {
    return this.#run([...line.split(' '), '--command-config', this.#adminFile, '--brokers', this.bootstrap])
  }

  async untilHealthy(): Promise<void> {
    await this.kavka('cluster health --wait --timeout 5m')
  }

  async dispose(): Promise<void> {
    for (const undo of this.#undoSteps.splice(0).toReversed()) await undo()
  }

  #install(name: string, checkout: string): string {
    const folder = join(this.directory, name)
    mkdirSync(folder)
    installIn(folder, pack(checkout, folder))
    return commandIn(join(folder, 'node_modules/kavka'))!
  }

  /** Returns the nodes' bucket settings. The server listens on loopback, which the nodes cannot reach directly. */
  async #startBucket(host: string): Promise<Record<string, string>> {
    const server = await S3Server.start()
    this.#undoSteps.push(() => server.stop())
    const targetPort = Number(new URL(server.endpoint).port)
    this.#undoSteps.push(
      await startDelayingProxy({ host, port: BUCKET_PORT, targetPort, roundTripMs: BUCKET_ROUND_TRIP_MS }),
    )
    const settings = server.properties('production')
    this.bucketUrl = settings['kavka.bucket.url']!
    return { ...settings, 'kavka.bucket.endpoint': `http://${host}:${BUCKET_PORT}` }
  }

  async #run(words: readonly string[]): Promise<string> {
    try {
      return (await promisify(execFile)(process.execPath, [this.#command, ...words], { timeout: COMMAND_MS_MAX }))
        .stdout
    } catch (error) {
      const { stdout, stderr } = error as { readonly stdout: string; readonly stderr: string }
      throw new Error(`kavka ${words.join(' ')} failed:\n${stdout}${stderr}`, { cause: error })
    }
  }
}
