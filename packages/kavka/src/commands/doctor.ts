import { addressText, parseBrokerAddress } from '@kavka/client'
import type { BrokerAddress } from '@kavka/client'
import { bucketSettingsOf, propertiesOfEnvironment } from '@kavka/kernel'
import type { Command } from 'commander'
import type { Finding } from '../doctor/advice.ts'
import { expectedMarker } from '../doctor/expected-marker.ts'
import type { ExpectedMarker } from '../doctor/expected-marker.ts'
import type { LoadedNodeSettings } from '../node/node-settings.ts'
import { jsonText } from '../output/print.ts'
import { appended, clientCommand } from '../session/client-options.ts'
import type { ClientOptions } from '../session/client-options.ts'
import { clientPropertiesOf } from '../session/client-properties.ts'
import { orUsageError } from '../session/failures.ts'
import { UsageError } from '../usage-error.ts'

const MARKS = { fine: '✓', problem: '✗', remark: '·' } as const

interface DoctorOptions extends ClientOptions {
  readonly bucket?: boolean
  readonly override: readonly string[]
}

/** `kavka doctor`: diagnoses problems with connections and with the bucket, and suggests fixes. */
export function addDoctorCommand(program: Command): void {
  clientCommand(program, 'doctor [file]', 'diagnose problems with client connections and the bucket, and suggest fixes')
    .option('--bucket', 'test only the bucket; no node needs to run')
    .option('--override <key=value>', 'override a node setting; may be repeated', appended, [])
    .addHelpText(
      'after',
      '\nGiven a node properties file, the check starts at its listeners. If the file, a KAFKA_* variable or --override\n' +
        'sets kavka.bucket.url, the check also writes, reads, lists and deletes an object under probe/ in the bucket.\n' +
        "If the cluster runs, the bucket must also have the cluster's marker.\n" +
        'The exit code is 1 if a problem is found.',
    )
    .action(async (file: string | undefined, options: DoctorOptions) => {
      if (/^s3:\/\//i.test(file ?? ''))
        throw new UsageError(
          'kavka: expected a node properties file. To test a location, use --override kavka.bucket.url=URL',
        )
      const node = await nodeSettingsOf(file, options)
      const bucket = node === null ? null : bucketSettingsOf(node.config)
      if (options.bucket === true && bucket === null)
        throw new UsageError(
          'kavka: no bucket is configured: name a node properties file that sets kavka.bucket.url, or add --override kavka.bucket.url=URL',
        )
      const marker = bucket === null ? null : await markerOf(node!, file, options)
      const findings = [
        ...(options.bucket === true ? [] : await examineListeners(file === undefined ? null : node, options)),
        ...(bucket === null
          ? []
          : await (await import('../doctor/examine-bucket.ts')).examineBucket(bucket, node!.givenKeys, marker!)),
      ]
      const problems = findings.filter(({ kind }) => kind === 'problem').length
      if (problems > 0) process.exitCode = 1
      const isProbed = findings.some(({ kind, address }) => kind === 'fine' && address === bucket?.location.url)
      const allClear = [
        ...(options.bucket === true ? [] : ['Clients can reach every node from these bootstrap addresses.']),
        ...(bucket === null ? [] : [bucketVerdict(isProbed, marker!)]),
      ]
      const verdict =
        problems === 0 ? allClear.join(' ') : `${problems} ${problems === 1 ? 'problem' : 'problems'} found.`
      const lines = findings.map(({ kind, address, text }) => `${MARKS[kind]} ${address}  ${text}\n`)
      process.stdout.write(options.json === true ? jsonText(findings) : `${lines.join('')}\n${verdict}\n`)
    })
}

function bucketVerdict(isProbed: boolean, { bucketId }: ExpectedMarker): string {
  if (!isProbed) return 'The bucket was not tested.'
  return bucketId === null
    ? "The bucket is accessible, but it was not confirmed to be the cluster's bucket."
    : 'No problem was found with the bucket.'
}

/** Asks the brokers that the options name, or else the node itself. A location from `--override` alone has no node. */
async function markerOf(
  node: LoadedNodeSettings,
  file: string | undefined,
  options: ClientOptions,
): Promise<ExpectedMarker> {
  if (options.brokers !== undefined || options.profile !== undefined) return expectedMarker(clientPropertiesOf(options))
  const hasNode = file !== undefined || propertiesOfEnvironment(process.env).has('kavka.bucket.url')
  const brokers = hasNode ? clientListenersOf(node).map(addressText).join(',') : ''
  if (brokers === '') return { bucketId: null, reason: 'no broker is known. Pass --brokers' }
  return expectedMarker(clientPropertiesOf({ ...options, brokers }))
}

function clientListenersOf({ layout }: LoadedNodeSettings): BrokerAddress[] {
  return layout.listeners
    .filter(({ role }) => role === 'broker')
    .map(({ advertisedHost, advertisedPort }) => ({ host: advertisedHost, port: advertisedPort }))
}

/** Without a file, settings are read only for a bucket, because a client's `KAFKA_*` variables can be invalid. */
async function nodeSettingsOf(file: string | undefined, options: DoctorOptions): Promise<LoadedNodeSettings | null> {
  const hasBucket = options.bucket === true || propertiesOfEnvironment(process.env).has('kavka.bucket.url')
  if (file === undefined && !hasBucket && options.override.length === 0) return null
  const { readNodeSettings } = await import('../node/node-settings.ts')
  return readNodeSettings({ file: file ?? null, environment: process.env, overrides: options.override })
}

/** Starts at the advertised client listeners of `node`, or else at the bootstrap addresses. */
async function examineListeners(node: LoadedNodeSettings | null, options: ClientOptions): Promise<readonly Finding[]> {
  const advertised = node && clientListenersOf(node)
  // The current profile's credentials must not go to a node of another cluster.
  const brokers = advertised?.map(addressText).join(',')
  const properties = clientPropertiesOf(brokers ? { ...options, brokers } : options)
  const addresses = advertised ?? addressesOf(String(properties['bootstrap.servers']))
  const [{ examine }, { probeWith }] = await Promise.all([import('../doctor/examine.ts'), import('../doctor/probe.ts')])
  const probe = orUsageError(() => probeWith(properties))
  return examine(addresses, probe)
}

function addressesOf(brokers: string): readonly BrokerAddress[] {
  return brokers
    .split(',')
    .filter((text) => text.trim() !== '')
    .map((text) => {
      const address = parseBrokerAddress(text)
      if (address === null) throw new UsageError(`kavka: invalid address '${text}': expected host:port`)
      return address
    })
}
