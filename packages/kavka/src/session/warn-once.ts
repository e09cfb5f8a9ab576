import { visibleText } from '@kavka/kernel'

/** A command can build its properties several times. */
const printed = new Set<string>()

export function warnOnce(warning: string): void {
  if (!printed.has(warning)) process.stderr.write(visibleText(`kavka: warning: ${warning}\n`))
  printed.add(warning)
}
