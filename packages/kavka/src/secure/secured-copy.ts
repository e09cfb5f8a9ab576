import { cpSync, existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { makeDirectory } from '@kavka/kernel'
import { openProtectionsText } from './protections-text.ts'
import { secureDirectory } from './secure-directory.ts'

const COPY = join('data', 'secured')

/**
 * Returns a directory with secured copies of the properties files, which use the same data directories. Existing
 * credentials and the CA are reused.
 */
export async function securedCopy(directory: string): Promise<string> {
  makeDirectory(COPY)
  for (const name of readdirSync(directory).filter((one) => one.endsWith('.properties'))) {
    // Keep an existing copy, because clients already use its passwords.
    if (!existsSync(join(COPY, name))) cpSync(join(directory, name), join(COPY, name))
  }
  const secured = await secureDirectory(COPY, { hosts: [], installedAt: null, phase: 'closed' })
  process.stderr.write(openProtectionsText(secured, COPY))
  return COPY
}
