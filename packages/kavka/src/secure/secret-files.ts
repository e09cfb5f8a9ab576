/** Generates secrets, and writes the files that contain them atomically and with restricted permissions. */
import { randomBytes } from 'node:crypto'
import {
  chownSync,
  closeSync,
  existsSync,
  fchmodSync,
  fsyncSync,
  openSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'

export interface Access {
  readonly uid: number
  readonly gid: number
  readonly mode: number
}

const SECRET_BYTES = 24
const PERMISSION_BITS = 0o777
const OWNER_ALONE = 0o600
const GROUP_TOO = 0o640
const READABLE_BY_GROUP = 0o040
const READABLE_BY_ALL = 0o004

export function newSecret(): string {
  return randomBytes(SECRET_BYTES).toString('base64url')
}

/** Returns the current access to a file, so that a replacement can keep it. */
export function accessOf(path: string): Access {
  const { uid, gid, mode } = statSync(path)
  return { uid, gid, mode: mode & PERMISSION_BITS }
}

/** Grants access only to the owner of `path`. */
export function ownerOf(path: string): Access {
  const { uid, gid } = statSync(path)
  return { uid, gid, mode: OWNER_ALONE }
}

/**
 * Grants access to the owner of the properties file and to the user that runs the node. That user is assumed to be the
 * owner of the data directory. Group access is kept if the file was group-readable but not world-readable, because such
 * permissions indicate a deliberate choice.
 */
export function accessOfNode(propertiesFile: string, dataDirectories: readonly string[]): Access {
  const owner = statSync(propertiesFile)
  const data = dataDirectories.find((directory) => existsSync(directory))
  const runner = data === undefined ? owner : statSync(data)
  if (runner.uid !== owner.uid) return { uid: owner.uid, gid: runner.gid, mode: GROUP_TOO }
  const isGroupChosen = (owner.mode & READABLE_BY_GROUP) !== 0 && (owner.mode & READABLE_BY_ALL) === 0
  return { uid: owner.uid, gid: owner.gid, mode: isGroupChosen ? GROUP_TOO : OWNER_ALONE }
}

/** Replaces the file atomically. */
export function writeSecret(path: string, text: string, { uid, gid, mode }: Access): void {
  const place = existsSync(path) ? realpathSync(path) : path
  const aside = `${place}.new`
  rmSync(aside, { force: true })
  const descriptor = openSync(aside, 'wx', OWNER_ALONE)
  try {
    fchmodSync(descriptor, mode)
    writeFileSync(descriptor, text)
    fsyncSync(descriptor)
  } finally {
    closeSync(descriptor)
  }
  if (process.getuid?.() === 0) chownSync(aside, uid, gid)
  renameSync(aside, place)
}
