import {
  defaultLogDir,
  describeConfigError,
  parseProperties,
  readPropertiesText,
  TextEncodingError,
  withProvidedValues,
} from '@kavka/kernel'
import { Exit } from '../../tool.ts'

/** The storage settings from a node's properties file. */
export interface StorageSettings {
  readonly properties: ReadonlyMap<string, string>
  readonly directories: readonly string[]
  /** The directory that holds the metadata log. */
  readonly metadataDirectory: string
  readonly isController: boolean
}

export function readStorageSettings(file: string): StorageSettings {
  const provided = withProvidedValues(parseProperties(readText(file)), process.env)
  if (!provided.ok) throw new Exit(1, `${provided.error.map(describeConfigError).join('\n')}\n`)
  const properties = provided.value
  const lists = [
    properties.get('log.dirs') ?? properties.get('log.dir') ?? defaultLogDir(process.env),
    properties.get('metadata.log.dir') ?? '',
  ]
  const [logs, metadata] = lists.map((list) =>
    list
      .split(',')
      .map((path) => path.trim())
      .filter((path) => path !== ''),
  )
  const directories = new Set([...logs!, ...metadata!])
  const roles = properties.get('process.roles')
  return {
    properties,
    directories: [...directories].toSorted(),
    metadataDirectory: (metadata![0] ?? logs![0])!,
    isController: roles === undefined || roles.includes('controller'),
  }
}

function readText(file: string): string {
  try {
    return readPropertiesText(file)
  } catch (error) {
    throw new Exit(1, `${error instanceof TextEncodingError ? error.message : file}\n`)
  }
}
