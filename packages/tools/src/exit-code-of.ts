import { ClientError } from '@kavka/client'
import { TextEncodingError } from '@kavka/kernel'
import { messageOf } from './errors/java-exception.ts'
import { UserInputError } from './errors/user-input-error.ts'
import { Exit } from './tool.ts'
import type { Terminal, Tool } from './tool.ts'

/** Runs a tool and returns its exit code. */
export async function exitCodeOf(tool: Tool, args: readonly string[], terminal: Terminal): Promise<number> {
  try {
    return await tool(args, terminal)
  } catch (error) {
    if (error instanceof Exit) {
      terminal[error.stream](error.message)
      return error.code
    }
    if (error instanceof UserInputError || error instanceof ClientError || error instanceof TextEncodingError) {
      terminal.err(`${messageOf(error)}\n`)
      return 1
    }
    throw error
  }
}
