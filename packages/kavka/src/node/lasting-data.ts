/** Keeps a server's data out of directories that a reboot empties, unless the operator has chosen one. */
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { NodeSettings } from '@kavka/node'
import { UsageError } from '../usage-error.ts'
import type { LoadedNodeSettings } from './node-settings.ts'

/** Directories that are cleared at boot or are private to each service. */
export const TEMPORARY_DIRECTORY = /^\/(tmp|var\/tmp|run|dev\/shm)(\/|$)/
/** The default of Apache Kafka, and of Kavka up to 0.7.0. */
const KAFKA_DEFAULT = '/tmp/kafka-logs'
/** Kafka's sample files name these, so they are rarely a choice. */
const OF_SAMPLE_FILES = /^\/tmp\/(kafka|kraft-\w+)-logs/

export function namesLogDirs({ explicit }: Pick<NodeSettings, 'explicit'>): boolean {
  return explicit.has('log.dirs') || explicit.has('log.dir')
}

/** Throws instead of starting an empty node while its data is in `/tmp/kafka-logs`. */
export function withLastingData(settings: LoadedNodeSettings, kafkaDefault = KAFKA_DEFAULT): LoadedNodeSettings {
  const { dataDirectories, metadataDirectory } = settings.layout
  const isNamed = namesLogDirs(settings)
  const warnings = [...new Set([...dataDirectories, metadataDirectory])]
    .filter((path) => (isNamed ? OF_SAMPLE_FILES : TEMPORARY_DIRECTORY).test(path))
    .map((path) => `${path} is a temporary directory, so a reboot can erase all records. Move it, and set log.dirs`)
  if (!isNamed && holdsData(kafkaDefault)) {
    const own = dataDirectories[0]!
    if (!holdsData(own))
      throw new UsageError(
        `kavka: log.dirs is not set, and its default is ${own}, but ${kafkaDefault} holds the data of a node. A reboot can erase that directory.\n` +
          `kavka: To keep the data, stop that node and run: mkdir -p '${dirname(own)}' && mv -T '${kafkaDefault}' '${own}'\n` +
          `kavka: To start without it, set log.dirs=${own}`,
      )
    warnings.push(`Ignoring the data in ${kafkaDefault}, because log.dirs is not set and its default is ${own}`)
  }
  return { ...settings, warnings: [...settings.warnings, ...warnings] }
}

function holdsData(directory: string): boolean {
  return ['meta.properties', 'meta.properties.backup'].some((name) => existsSync(join(directory, name)))
}
