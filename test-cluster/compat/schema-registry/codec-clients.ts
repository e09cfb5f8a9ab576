/**
 * Registry clients that have no Kafka client of their own. Each is a program that reads a `CodecTask` on standard input
 * and prints a `CodecResult`.
 */
import { copyFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { GoProgram } from '../go-program.ts'
import { cacheDirectory, npmPackageHome } from '../npm-package.ts'

export const TYPES = ['AVRO', 'PROTOBUF', 'JSON'] as const

/** Record values are in base64, keyed by schema type. */
export interface CodecTask {
  readonly write: readonly string[]
  readonly read: Readonly<Record<string, readonly string[]>>
}

export interface CodecResult {
  readonly written: Readonly<Record<string, string>>
  readonly read: Readonly<Record<string, readonly unknown[]>>
}

export interface CodecClient {
  /** The customer name in the records that it writes. */
  readonly name: string
  readonly writes: readonly string[]
  readonly command: readonly [string, ...string[]]
  install(): void
}

export const here = (name: string): string => fileURLToPath(new URL(name, import.meta.url))

function npmClient(directory: string, specifier: string, script: string): Pick<CodecClient, 'command' | 'install'> {
  const program = join(cacheDirectory(directory), script)
  return {
    command: [process.execPath, program],
    install: () => {
      npmPackageHome(directory, specifier)
      copyFileSync(here(script), program)
    },
  }
}

export const kafkajsClient: CodecClient = {
  name: 'kafkajs',
  // It omits the message indexes when it writes Protobuf, so other clients could not read those records.
  writes: ['AVRO', 'JSON'],
  ...npmClient('kafkajs-schema-registry', '@kafkajs/confluent-schema-registry@4.1.0', 'kafkajs-client.cjs'),
}

export const confluentClient: CodecClient = {
  name: 'schemaregistry',
  writes: TYPES,
  ...npmClient('confluent-schemaregistry', '@confluentinc/schemaregistry@1.10.1', 'confluent-client.cjs'),
}

const goProgram = new GoProgram(new URL('franz-go/', import.meta.url), 'franz-go-sr')

export const franzGoClient: CodecClient = {
  name: 'franz-go',
  writes: TYPES,
  command: [goProgram.path],
  install: () => goProgram.build(),
}
