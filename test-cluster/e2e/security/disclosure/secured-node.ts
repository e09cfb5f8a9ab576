/** A node with the files of a plain `kavka secure` and with every HTTP service. It runs in the test's process. */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import { join } from 'node:path'
import { loadClientConfig, readPropertiesFile, securityOf } from '@kavka/client'
import type { BrokerConnection, ClientProperties } from '@kavka/client'
import { createMetrics, layoutOf, loadBrokerConfig, parseProperties, silentLogger } from '@kavka/kernel'
import { machineWorld, startNode } from '@kavka/node'
import type { RunningNode } from '@kavka/node'
import { openConnection } from '../../../support/client/open-connection.ts'
import { ProcessCluster } from '../../../support/process/process-cluster.ts'
import { secureCluster } from '../../../support/process/secure-cluster.ts'

export const CLUSTER_ID = '4L6g3nShT-eMCtK--X86sw'

export interface Login {
  readonly name: string
  readonly password: string
}

export interface HttpCall {
  readonly method: string
  readonly path: string
  readonly body?: object
  readonly headers?: Readonly<Record<string, string>>
}

export interface HttpReply {
  readonly status: number
  /** The headers and the body. */
  readonly text: string
}

/** An event stream does not end, so it is read for this long. */
const STREAM_MS = 1_500

export class SecuredNode {
  readonly running: RunningNode
  readonly administrator: Login
  readonly #files: ProcessCluster
  readonly #client: ClientProperties
  readonly #authority: string

  private constructor(files: ProcessCluster, running: RunningNode) {
    this.running = running
    this.#files = files
    this.#client = readPropertiesFile(join(files.directory, 'security/admin.properties'))
    this.#authority = readFileSync(join(files.directory, 'security/authority.pem'), 'utf8')
    const [, password] = /password="([^"]+)"/.exec(String(this.#client['sasl.jaas.config']))!
    this.administrator = { name: 'admin', password: password! }
  }

  static async start(): Promise<SecuredNode> {
    const properties = {
      'kavka.http.host': '0.0.0.0',
      'kavka.schema.registry.enable': 'true',
      'kavka.rest.proxy.enable': 'true',
      'connection.failed.authentication.delay.ms': '1',
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
      'transaction.state.log.replication.factor': '1',
      'transaction.state.log.min.isr': '1',
      'share.coordinator.state.topic.num.partitions': '1',
    }
    const files = await ProcessCluster.create({ nodes: 1, properties })
    secureCluster(files)
    const loaded = loadBrokerConfig(parseProperties(readFileSync(files.node(1).propertiesFile, 'utf8')))
    if (!loaded.ok) throw new Error(JSON.stringify(loaded.error))
    const layout = layoutOf(loaded.value.config, 'localhost')
    if (!layout.ok) throw new Error(JSON.stringify(layout.error))
    const started = await startNode(
      { ...loaded.value, layout: layout.value, clusterId: CLUSTER_ID },
      { ...machineWorld, version: 'test', metrics: createMetrics(), logger: silentLogger },
    )
    if (!started.ok) throw new Error(started.error)
    return new SecuredNode(files, started.value)
  }

  /** Without a login, the connection has TLS but skips SASL. */
  connect(login: Login | null, listener: 'client' | 'controller' = 'client'): Promise<BrokerConnection> {
    const { 'sasl.jaas.config': _, 'sasl.mechanism': __, ...tls } = this.#client
    const properties =
      login === null
        ? { ...tls, 'security.protocol': 'SSL' }
        : {
            ...this.#client,
            'sasl.jaas.config': `ScramLoginModule required username="${login.name}" password="${login.password}";`,
          }
    const ports = this.#files.ports[0]!
    return openConnection(ports.host, ports[listener], 30_000, securityOf(loadClientConfig(properties)))
  }

  async call(login: Login | null, { method, path, body, headers }: HttpCall): Promise<HttpReply> {
    const json = body === undefined ? undefined : JSON.stringify(body)
    const sent = request({
      host: '127.0.0.1',
      port: this.running.httpPort,
      servername: 'localhost',
      ca: this.#authority,
      auth: login && `${login.name}:${login.password}`,
      agent: false,
      method,
      path,
      headers: {
        ...(json !== undefined && { 'content-type': 'application/json', 'content-length': Buffer.byteLength(json) }),
        ...headers,
      },
    })
    const [response] = (await once(sent.end(json), 'response')) as [IncomingMessage]
    let text = `${response.rawHeaders.join('\n')}\n\n`
    response.on('data', (chunk: Buffer) => (text += chunk.toString())).on('error', () => {})
    const isStream = response.headers['content-type']?.startsWith('text/event-stream') === true
    const timer = isStream ? setTimeout(() => response.destroy(), STREAM_MS) : undefined
    await new Promise((resolve) => response.once('close', resolve))
    clearTimeout(timer)
    return { status: response.statusCode!, text }
  }

  async dispose(): Promise<void> {
    await this.running.stop()
    await this.#files.dispose()
  }
}
