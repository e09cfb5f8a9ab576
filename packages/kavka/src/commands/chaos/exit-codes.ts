import { CommanderError } from 'commander'
import type { Command } from 'commander'
import { EXIT_CODES } from '@kavka/chaos'

/** Exit code 1 means a violation, so a mistyped option must not cause it. Subcommands added later inherit this. */
export function exitInconclusiveOnUsageErrors(command: Command): void {
  command.exitOverride(({ exitCode, code, message }) => {
    throw new CommanderError(exitCode === 0 ? 0 : EXIT_CODES.inconclusive, code, message)
  })
}
