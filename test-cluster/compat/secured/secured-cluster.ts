/** A cluster secured with `kavka secure`. Its users and ACLs are created with Kafka's own tools. */
import { appendFileSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ToolHost } from '../../support/apache-kafka/tool-host.ts'
import type { CommandResult, KafkaTool } from '../../support/apache-kafka/kafka-tools.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { secureCluster } from '../../support/process/secure-cluster.ts'
import { succeeded } from '../check.ts'
import { TokenIssuer } from './token-issuer.ts'

export const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'] as const
export type Mechanism = (typeof MECHANISMS)[number]

/** A user with full access to the topics and groups prefixed with the user name, and no other access. */
export interface User {
  readonly name: string
  readonly password: string
}

export class SecuredCluster {
  readonly cluster: ProcessCluster
  readonly issuer: TokenIssuer
  /** The path of the CA certificate that clients must trust. */
  readonly authority: string
  readonly #tools: ToolHost

  private constructor(cluster: ProcessCluster, issuer: TokenIssuer) {
    this.cluster = cluster
    this.issuer = issuer
    this.authority = join(cluster.directory, 'security/authority.pem')
    this.#tools = new ToolHost([`-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${issuer.url}/token`])
  }

  static async use(users: readonly User[], test: (closed: SecuredCluster) => Promise<void>): Promise<void> {
    const issuer = await TokenIssuer.start()
    const cluster = await ProcessCluster.create()
    const closed = new SecuredCluster(cluster, issuer)
    try {
      secureCluster(cluster)
      const passwords = users.map(({ name, password }) => `user_${name}="${password}"`).join(' ')
      for (const { propertiesFile } of cluster.nodes) {
        appendFileSync(
          propertiesFile,
          [
            '',
            `sasl.enabled.mechanisms=${MECHANISMS.join(',')}`,
            `listener.name.plaintext.plain.sasl.jaas.config=PlainLoginModule required ${passwords};`,
            ...issuer.properties,
            'quota.window.num=2',
            'quota.window.size.seconds=5',
            'num.partitions=3',
            '',
          ].join('\n'),
        )
      }
      await cluster.startAll()
      for (const user of users) await closed.#admit(user)
      await test(closed)
    } finally {
      closed.#tools.dispose()
      issuer.close()
      await cluster.dispose()
    }
  }

  /** Runs a tool as the administrator created by `kavka secure`, unless other client settings are given. */
  async tool(
    tool: KafkaTool,
    args: readonly string[],
    { settings = this.#adminFile, input = '' } = {},
  ): Promise<string> {
    return succeeded(await this.attempt(tool, args, { settings, input }))
  }

  attempt(
    tool: KafkaTool,
    args: readonly string[],
    { settings = this.#adminFile, input = '' } = {},
  ): Promise<CommandResult> {
    return this.#tools.run(
      tool,
      ['--bootstrap-server', this.cluster.bootstrap, '--command-config', settings, ...args],
      input,
    )
  }

  /** Writes client settings to a file and returns its path. */
  settingsFile(name: string, lines: readonly string[]): string {
    const file = join(this.cluster.directory, `${name}.properties`)
    appendFileSync(
      file,
      [
        'security.protocol=SASL_SSL',
        'ssl.truststore.type=PEM',
        `ssl.truststore.location=${this.authority}`,
        ...lines,
        '',
      ].join('\n'),
    )
    return file
  }

  get administrator(): User {
    const [, name = '', password = ''] =
      /username="([^"]+)" password="([^"]+)"/.exec(readFileSync(this.#adminFile, 'utf8')) ?? []
    return { name, password }
  }

  get #adminFile(): string {
    return join(this.cluster.directory, 'security/admin.properties')
  }

  async #admit({ name, password }: User): Promise<void> {
    // As in Kafka, one request can set only one credential per user.
    for (const mechanism of ['SCRAM-SHA-256', 'SCRAM-SHA-512']) {
      await this.tool('kafka-configs', [
        '--alter',
        '--entity-type',
        'users',
        '--entity-name',
        name,
        '--add-config',
        `${mechanism}=[password=${password}]`,
      ])
    }
    await this.tool('kafka-acls', [
      '--add',
      '--allow-principal',
      `User:${name}`,
      '--operation',
      'All',
      '--topic',
      name,
      '--group',
      name,
      '--resource-pattern-type',
      'prefixed',
    ])
  }
}
