import { messageOf } from '../../errors/java-exception.ts'
import { fail } from '../../tool.ts'

/** Returns the result of `work`. On error, exits the tool with a message that starts with `what`. */
export async function orFail<Result>(what: string, work: Promise<Result>): Promise<Result> {
  try {
    return await work
  } catch (error) {
    return fail(`${what}: ${messageOf(error)}. Enable debug logging for additional detail.`)
  }
}
