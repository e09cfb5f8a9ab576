import { get } from 'node:http'
import { get as getSecurely } from 'node:https'
import type { Command } from 'commander'
import { servesHttps } from '@kavka/kernel'
import { readNodeSettings } from '../node/node-settings.ts'
import { UsageError } from '../usage-error.ts'

const RESPONSE_TIMEOUT_MS = 5_000
const ANY_HOSTS = new Set(['', '0.0.0.0', '::'])

/**
 * `kavka healthcheck`: a readiness probe for containers without curl. Loads settings the same way as `kavka server`.
 */
export function addHealthcheckCommand(program: Command): void {
  program
    .command('healthcheck')
    .argument('[file]', 'the properties that the node was started with; KAFKA_* variables override them')
    .description('check whether the local node is ready; the exit code is 1 otherwise')
    .action(async (file: string | undefined) => {
      const { config, layout } = readNodeSettings({ file: file ?? null, environment: process.env, overrides: [] })
      const { host, port } = layout.http
      if (port < 0)
        throw new UsageError('kavka: cannot check readiness: the HTTP port is disabled (kavka.http.port=-1)')
      const [user] = config.kavkaHttpUsers
      const answer = await readinessAt({
        host: ANY_HOSTS.has(host) ? 'localhost' : host,
        port,
        isSecured: servesHttps({ config, layout }),
        auth: user === undefined ? null : `${user.name}:${user.password}`,
      })
      if (answer !== null) throw new UsageError(`kavka: not ready: ${answer}`)
      process.stdout.write('ready\n')
    })
}

/** Resolves with null if the node is ready, otherwise with the reason. */
function readinessAt({
  host,
  port,
  isSecured,
  auth,
}: {
  readonly host: string
  readonly port: number
  readonly isSecured: boolean
  /** NAME:PASSWORD, without which a secured node does not say why it is not ready. */
  readonly auth: string | null
}): Promise<string | null> {
  return new Promise((resolve) => {
    // Skip certificate verification: the probe is local, and the certificate lists the node's external names.
    const send = isSecured ? getSecurely : get
    const request = send(
      { host, port, auth, path: '/readyz', timeout: RESPONSE_TIMEOUT_MS, rejectUnauthorized: false },
      (response) => {
        const chunks: Buffer[] = []
        response.on('data', (chunk: Buffer) => chunks.push(chunk))
        response.on('end', () =>
          resolve(response.statusCode === 200 ? null : reasonsIn(Buffer.concat(chunks).toString())),
        )
      },
    )
    request.on('timeout', () => request.destroy(new Error(`no response within ${RESPONSE_TIMEOUT_MS} ms`)))
    request.on('error', ({ message }) =>
      resolve(`${isSecured ? 'https' : 'http'}://${host}:${port}/readyz: ${message}`),
    )
  })
}

function reasonsIn(body: string): string {
  try {
    return (JSON.parse(body) as { readonly reasons: readonly string[] }).reasons.join('; ')
  } catch {
    return 'unexpected response; another program may be using the HTTP port'
  }
}
