import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { KafkaClient } from '@kavka/client'
import { addressText, parseListener, parseProperties, readPropertiesText } from '@kavka/kernel'
import { parseJavaUuid } from '../../text/uuid.ts'
import { fail } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'

const HINT = 'Is this a valid controller configuration file?'

interface Endpoint {
  readonly name: string
  readonly host: string
  readonly port: number
}

/** `add-controller`: adds the controller described by a configuration file to the voters. */
export async function addController(
  client: KafkaClient,
  file: string,
  isDryRun: boolean,
  terminal: Terminal,
): Promise<void> {
  const properties = parseProperties(readPropertiesText(file))
  const voterId = controllerIdOf(properties)
  const voterDirectoryId = directoryIdOf(directoryOf(properties))
  const listeners = endpointsOf(properties)
  if (!isDryRun)
    await client.toController('AddRaftVoter', {
      clusterId: null,
      timeoutMs: client.config.requestTimeoutMs,
      voterId,
      voterDirectoryId,
      listeners,
    })
  const endpoints = listeners.map((one) => `${one.name}://${addressText(one)}`).join(', ')
  terminal.out(
    `${isDryRun ? 'DRY RUN of adding' : 'Added'} controller ${voterId} with directory id ${voterDirectoryId} and endpoints: ${endpoints}\n`,
  )
}

function controllerIdOf(properties: ReadonlyMap<string, string>): number {
  const id = properties.get('node.id') ?? fail(`node.id not found in configuration file. ${HINT}`)
  if (!(Number(id) >= 0)) fail(`node.id was negative in configuration file. ${HINT}`)
  if (!(properties.get('process.roles') ?? '').includes('controller'))
    fail(`process.roles did not contain 'controller' in configuration file. ${HINT}`)
  return Number(id)
}

function directoryOf(properties: ReadonlyMap<string, string>): string {
  return (
    properties.get('metadata.log.dir') ??
    properties.get('log.dirs')?.trim().split(',')[0] ??
    fail(`Neither metadata.log.dir nor log.dirs were found. ${HINT}`)
  )
}

function directoryIdOf(directory: string) {
  const file = join(directory, 'meta.properties')
  if (!existsSync(file)) fail(`Unable to read meta.properties from ${directory}`)
  return parseJavaUuid(
    parseProperties(readPropertiesText(file)).get('directory.id') ?? fail(`No directory id found in ${directory}`),
  )
}

function endpointsOf(properties: ReadonlyMap<string, string>): Endpoint[] {
  const listeners = new Map(
    [...(properties.get('listeners') ?? '').split(','), ...(properties.get('advertised.listeners') ?? '').split(',')]
      .filter((text) => text.trim() !== '')
      .map((text) => {
        const parsed = parseListener(text.trim())
        return parsed.ok ? [parsed.value.name, parsed.value] : fail(parsed.error)
      }),
  )
  const names = properties.get('controller.listener.names') ?? fail(`controller.listener.names was not found. ${HINT}`)
  return names.split(',').map((name) => {
    const { host, port } =
      listeners.get(name.trim().toUpperCase()) ??
      fail(`Cannot find information about controller listener name: ${name}`)
    return { name: name.trim().toUpperCase(), host: host === '' || host === null ? 'localhost' : host, port }
  })
}
