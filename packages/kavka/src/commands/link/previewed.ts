import { visibleText } from '@kavka/kernel'
import { confirm, willPrompt } from '../../output/confirm.ts'
import type { PreviewOptions } from './link-options.ts'

interface Action<Result> {
  /** `confirmed` is the preview that the user has accepted. */
  readonly run: (validateOnly: boolean, confirmed?: Result) => Promise<Result>
  readonly questionOf: (preview: Result) => string
  /** Names what the action affects. A prompt can wait for long, so it is repeated if this list has grown. */
  readonly targetsOf?: (preview: Result) => readonly string[]
}

/** Runs a destructive action. A prompt shows the result of a dry run first. */
export function runPreviewed<Result>(options: PreviewOptions, action: Action<Result>): Promise<Result> {
  if (options.dryRun === true) return action.run(true)
  if (!willPrompt(options)) return action.run(false)
  return runConfirmed(action, (question) => confirm(visibleText(question), options))
}

/** `ask` rejects if the user declines. */
export async function runConfirmed<Result>(
  { run, questionOf, targetsOf }: Action<Result>,
  ask: (question: string) => Promise<void>,
): Promise<Result> {
  let preview = await run(true)
  await ask(questionOf(preview))
  if (targetsOf === undefined) return run(false, preview)
  for (;;) {
    const accepted = new Set(targetsOf(preview))
    preview = await run(true)
    if (targetsOf(preview).every((target) => accepted.has(target))) return run(false, preview)
    await ask(`The effect has changed since the last prompt.\n\n${questionOf(preview)}`)
  }
}
