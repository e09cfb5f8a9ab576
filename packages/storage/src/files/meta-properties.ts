/**
 * `meta.properties` identifies the cluster and node of a log directory. Version 1 is written; version 0 (`broker.id`)
 * can also be read.
 */
import { failure, replaceFileDurably, silentLogger, success } from '@kavka/kernel'
import type { FileSystem, Logger, Result } from '@kavka/kernel'
import type { NodeId, Uuid } from '@kavka/protocol'
import { isReadError, readIrreplaceable, readWithFillerIfExists } from './bad-block-file.ts'

export const META_PROPERTIES_FILE = 'meta.properties'
/** No other file has the directory ID. Kafka and earlier releases ignore this copy. */
const BACKUP_FILE = 'meta.properties.backup'

/**
 * The version while the directory has a journal. Kafka and earlier releases reject it. They would otherwise recover the
 * logs without the journal, and could delete segments that it needs.
 */
const JOURNAL_VERSION = '1+journal'

export interface MetaProperties {
  readonly clusterId: string
  readonly nodeId: NodeId
  /** Null in directories formatted before KIP-858. */
  readonly directoryId: Uuid | null
}

/** The error message does not include the file name. */
export function parseMetaProperties(text: string): Result<MetaProperties, string> {
  const properties = parseProperties(text)
  const version = properties.get('version')?.replace(JOURNAL_VERSION, '1')
  if (version !== '0' && version !== '1') return failure(`its version is ${version ?? 'missing'}, expected 1`)
  const nodeIdText = properties.get(version === '1' ? 'node.id' : 'broker.id')
  const nodeId = Number(nodeIdText)
  if (nodeIdText === undefined || !/^\d+$/.test(nodeIdText)) return failure('it has no valid node.id')
  const clusterId = properties.get('cluster.id')
  if (clusterId === undefined || clusterId === '') return failure('it has no cluster.id')
  const directoryId = properties.get('directory.id') ?? null
  if (directoryId !== null && !/^[\w-]{22}(==)?$/.test(directoryId))
    return failure(`its directory.id "${directoryId}" is not a valid UUID`)
  return success({
    clusterId,
    nodeId: nodeId as NodeId,
    directoryId: (directoryId?.slice(0, 22) ?? null) as Uuid | null,
  })
}

export function formatMetaProperties(meta: MetaProperties, version = '1'): string {
  const directory = meta.directoryId === null ? '' : `directory.id=${meta.directoryId}\n`
  return `version=${version}\ncluster.id=${meta.clusterId}\nnode.id=${meta.nodeId}\n${directory}`
}

export function isMarkedAsJournaled(fs: FileSystem, directory: string): boolean {
  return parseProperties(readMetaProperties(fs, directory).text).get('version') === JOURNAL_VERSION
}

/** Returns the text of the file, or of its backup if the file is unreadable. Throws if neither can be read. */
function readMetaProperties(fs: FileSystem, directory: string): { text: string; isFromBackup: boolean } {
  const file = `${directory}/${META_PROPERTIES_FILE}`
  try {
    return { text: fs.readFile(file).toString('utf8'), isFromBackup: false }
  } catch (error) {
    if (!isReadError(error)) throw error
    const backup = parseMetaProperties(readBackup(fs, directory))
    if (!backup.ok) {
      const message = `${file} is unreadable (${error.code}) and has no backup. Check that the directory belongs to this node, and remove the file`
      throw Object.assign(new Error(message, { cause: error }), { code: error.code })
    }
    return { text: restoredText(fs, directory, backup.value), isFromBackup: true }
  }
}

function restoredText(fs: FileSystem, directory: string, backup: MetaProperties): string {
  const hasJournal = fs.list(directory).some((name) => name.endsWith('.journal'))
  return formatMetaProperties(backup, hasJournal ? JOURNAL_VERSION : '1')
}

/**
 * Restores a missing file from a backup of the same node, and reports a file with another directory ID.
 * A directory with a new ID no longer counts as the place of its replicas.
 */
export function compareWithBackup(
  fs: FileSystem,
  directory: string,
  { clusterId, nodeId }: Omit<MetaProperties, 'directoryId'>,
  logger: Logger,
): void {
  const [path, backupPath] = [`${directory}/${META_PROPERTIES_FILE}`, `${directory}/${BACKUP_FILE}`]
  const backup = parseMetaProperties(
    !fs.exists(path) && fs.exists(backupPath)
      ? readIrreplaceable(fs, backupPath, 'the directory then counts as a new disk').toString('utf8')
      : readBackup(fs, directory),
  )
  if (!backup.ok || backup.value.clusterId !== clusterId || backup.value.nodeId !== nodeId) return
  if (!fs.exists(path)) {
    logger.warn({ path }, `Restoring the missing file ${path} from ${BACKUP_FILE}`)
    return replaceFileDurably(fs, path, restoredText(fs, directory, backup.value))
  }
  const owner = readOwner(fs, directory)
  if (owner?.clusterId === clusterId && owner.nodeId === nodeId && owner.directoryId !== backup.value.directoryId)
    logger.error(
      { path },
      `${path} was replaced: its directory.id was ${backup.value.directoryId}. The directory now counts as a new disk, and its replicas may be incomplete`,
    )
}

function readBackup(fs: FileSystem, directory: string): string {
  return readWithFillerIfExists(fs, `${directory}/${BACKUP_FILE}`)?.toString('utf8') ?? ''
}

/** Returns the text of the file. An unreadable file is first restored from its backup. */
export function restoreMetaProperties(fs: FileSystem, directory: string, logger: Logger): string {
  const { text, isFromBackup } = readMetaProperties(fs, directory)
  if (!isFromBackup) return text
  const path = `${directory}/${META_PROPERTIES_FILE}`
  logger.warn({ path }, `Restoring the unreadable file ${path} from ${BACKUP_FILE}; check the disk`)
  replaceFileDurably(fs, path, text)
  return text
}

export function backUpMetaProperties(fs: FileSystem, directory: string, owner: MetaProperties): void {
  const text = formatMetaProperties(owner)
  if (readBackup(fs, directory) !== text) replaceFileDurably(fs, `${directory}/${BACKUP_FILE}`, text)
}

/** Durably changes the version of a log directory. */
export function markAsJournaled(fs: FileSystem, directory: string, isJournaled: boolean): void {
  const owner = readOwner(fs, directory)
  if (owner === null || isMarkedAsJournaled(fs, directory) === isJournaled) return
  const text = formatMetaProperties(owner, isJournaled ? JOURNAL_VERSION : '1')
  replaceFileDurably(fs, `${directory}/${META_PROPERTIES_FILE}`, text)
}

/** The subset of Java's properties format that such files use: `key=value` or `key:value`, `#` and `!` comments. */
function parseProperties(text: string): Map<string, string> {
  const properties = new Map<string, string>()
  for (const line of text.split(/\r?\n/)) {
    const match = /^\s*([^#!=:\s][^=:\s]*)\s*[=:]?\s*(.*?)\s*$/.exec(line)
    if (match) properties.set(match[1]!, match[2]!.replaceAll(/\\(.)/g, '$1'))
  }
  return properties
}

/** Returns null if the directory has no valid `meta.properties`. */
export function readOwner(fs: FileSystem, directory: string): MetaProperties | null {
  const file = `${directory}/${META_PROPERTIES_FILE}`
  const parsed = fs.exists(file) ? parseMetaProperties(readMetaProperties(fs, directory).text) : null
  return parsed?.ok ? parsed.value : null
}

/**
 * Writes `meta.properties` to a directory that is not a log directory, such as a controller's, as Kafka does. An
 * existing file is changed only if it is unreadable or lacks the directory ID.
 */
export function noteOwner(
  fs: FileSystem,
  directory: string,
  owner: MetaProperties,
  logger: Logger = silentLogger,
): void {
  const file = `${directory}/${META_PROPERTIES_FILE}`
  if (!fs.exists(file) || readOwner(fs, directory)?.directoryId === null)
    replaceFileDurably(fs, file, formatMetaProperties(owner))
  const stored = parseMetaProperties(restoreMetaProperties(fs, directory, logger))
  if (stored.ok) backUpMetaProperties(fs, directory, stored.value)
}
