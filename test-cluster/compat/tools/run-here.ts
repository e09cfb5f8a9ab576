import { runTool } from '@kavka/tools'
import type { CommandResult } from '../../support/apache-kafka/kafka-tools.ts'

/** Runs one of Kavka's own commands in this process. */
export async function runHere(tool: string, args: readonly string[], input: string): Promise<CommandResult> {
  let [stdout, stderr] = ['', '']
  const exitCode = await runTool(tool, args, {
    out: (text) => void (stdout += text),
    err: (text) => void (stderr += text),
    write: async (bytes) => {
      stdout += Buffer.from(bytes).toString()
      return true
    },
    isInteractive: false,
    onInterrupt: () => {},
    input: (async function* () {
      yield Buffer.from(input)
    })(),
    columns: undefined,
    environment: {},
  })
  return { stdout, stderr, exitCode }
}
