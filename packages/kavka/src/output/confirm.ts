import { createInterface } from 'node:readline/promises'
import { isatty } from 'node:tty'
import { UsageError } from '../usage-error.ts'

export interface ConfirmOptions {
  /** `--yes` */
  readonly yes?: true
}

/** Does not use `process.stdin`, which would open the stream. */
export function willPrompt({ yes }: ConfirmOptions): boolean {
  return yes !== true && isatty(0)
}

/** Prompts before a destructive operation if standard input is a terminal. Throws if the user declines. */
export async function confirm(question: string, options: ConfirmOptions): Promise<void> {
  if (!willPrompt(options)) return
  using terminal = createInterface({ input: process.stdin, output: process.stderr })
  const hungUp = new Promise<string>((resolve) => terminal.once('close', () => resolve('')))
  const reply = await Promise.race([terminal.question(`${question} [y/N] `), hungUp])
  if (!/^y(es)?$/i.test(reply.trim())) throw new UsageError('kavka: cancelled; nothing was changed')
}
