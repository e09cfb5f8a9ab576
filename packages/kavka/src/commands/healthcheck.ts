import { get } from 'node:http'
import { get as getSecurely } from 'node:https'
import type { Command } from 'commander'
import { servesHttps } from '@kavka/kernel'
import { isInImage } from '../node/image-paths.ts'
import { readNodeSettings } from '../node/node-settings.ts'
import { UsageError } from '../usage-error.ts'

const RESPONSE_TIMEOUT_MS = 5_000
const ANY_HOSTS = new Set(['', '0.0.0.0', '::'])

/**
 * `kavka healthcheck`: a probe for hosts and containers without curl. Loads settings the same way as `kavka server`.
 * In the image, it tests the health of the container, because readiness depends on other nodes.
 */
export function addHealthcheckCommand(program: Command): void {
  program
    .command('healthcheck')
    .argument('[file]', 'the properties that the node was started with; KAFKA_* variables override them')
    .option('--ready', 'in the image, also fail while the node is not ready because of other nodes')
    .description('check whether the local node is ready; the exit code is 1 otherwise')
    .action(async (file: string | undefined, { ready }: { readonly ready?: true }) => {
      const { config, layout } = readNodeSettings({ file: file ?? null, environment: process.env, overrides: [] })
      const { host, port } = layout.http
      if (port < 0)
        throw new UsageError('kavka: cannot check readiness: the HTTP port is disabled (kavka.http.port=-1)')
      const [user] = config.kavkaHttpUsers
      const { passes, reason } = await readinessAt({
        host: ANY_HOSTS.has(host) ? 'localhost' : host,
        port,
        path: isInImage(process.env) && ready !== true ? '/readyz?scope=node' : '/readyz',
        isSecured: servesHttps({ config, layout }),
        auth: user === undefined ? null : `${user.name}:${user.password}`,
      })
      if (!passes) throw new UsageError(`kavka: not ready: ${reason}`)
      process.stdout.write(reason === '' ? 'ready\n' : `healthy, but not ready: ${reason}\n`)
    })
}

/** The reason is empty if the node is ready. */
function readinessAt({
  host,
  port,
  path,
  isSecured,
  auth,
}: {
  readonly host: string
  readonly port: number
  readonly path: string
  readonly isSecured: boolean
  /** NAME:PASSWORD, without which a secured node does not say why it is not ready. */
  readonly auth: string | null
}): Promise<{ readonly passes: boolean; readonly reason: string }> {
  return new Promise((resolve) => {
    // Skip certificate verification: the probe is local, and the certificate lists the node's external names.
    const send = isSecured ? getSecurely : get
    const request = send(
      { host, port, auth, path, timeout: RESPONSE_TIMEOUT_MS, rejectUnauthorized: false },
      (response) => {
        const chunks: Buffer[] = []
        response.on('data', (chunk: Buffer) => chunks.push(chunk))
        response.on('end', () =>
          resolve({ passes: response.statusCode === 200, reason: reasonsIn(Buffer.concat(chunks).toString()) }),
        )
      },
    )
    request.on('timeout', () => request.destroy(new Error(`no response within ${RESPONSE_TIMEOUT_MS} ms`)))
    request.on('error', (error) =>
      resolve({ passes: false, reason: `${isSecured ? 'https' : 'http'}://${host}:${port}/readyz: ${causeOf(error)}` }),
    )
  })
}

/** If all addresses of `localhost` fail, the error has a code but no message. */
function causeOf({ code, message }: NodeJS.ErrnoException): string {
  if (code !== 'ECONNREFUSED') return message || (code ?? 'unknown error')
  return 'connection refused (ECONNREFUSED). The node is stopped or still starting; see its log'
}

function reasonsIn(body: string): string {
  try {
    return (JSON.parse(body) as { readonly reasons: readonly string[] }).reasons.join('; ')
  } catch {
    return 'unexpected response; another program may be using the HTTP port'
  }
}
