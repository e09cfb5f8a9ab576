import { readFileSync, statSync } from 'node:fs'
import { readPropertiesFile } from '@kavka/client'
import { SecretWatch, secretsIn } from '@kavka/testkit'
import type { NodeProcess } from './node-process.ts'

/** Describes each secret from the node's properties file that appears in its stdout or in the log files. */
export function leakedSecrets(
  { nodeId, propertiesFile, output }: NodeProcess,
  logFiles: readonly string[],
): readonly string[] {
  const leaks = new Set<string>()
  const watch = new SecretWatch((what) => leaks.add(what))
  watch.learn(
    secretsIn(new Map(Object.entries(readPropertiesFile(propertiesFile)).map(([key, value]) => [key, String(value)]))),
  )
  // Skip non-regular files. Some tests put a pipe there, and reading it could block forever.
  for (const logFile of logFiles.filter((path) => statSync(path).isFile())) watch.look(readFileSync(logFile), logFile)
  watch.look(output, `the output of node ${nodeId}`)
  return [...leaks]
}
