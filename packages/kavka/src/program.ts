/**
 * The entry point of the bundle that runs nodes. The bundle contains `kavka dev`, `kavka server`, and the exports that
 * programs and other commands use.
 */
import { runCommandLine } from './command-line.ts'
import { addDevCommand } from './commands/dev.ts'
import { addServerCommand } from './commands/server.ts'
import { emptyProgram } from './empty-program.ts'

export { problemsOf } from './commands/check-settings.ts'
export { recover } from './commands/quorum/recover.ts'
export { examineBucket } from './doctor/examine-bucket.ts'
export { startNode } from './index.ts'
export { runNode, withNewClusterWarning } from './node/run-node.ts'
export { runChild } from './processes/run-child.ts'
export { runHost } from './processes/run-host.ts'

/** `kavka dev` and `kavka server`. */
export async function main(argv: readonly string[]): Promise<void> {
  const program = emptyProgram()
  addDevCommand(program)
  addServerCommand(program)
  await runCommandLine(program, argv)
}
