import { visibleText } from '@kavka/kernel'
import { confirm, willPrompt } from '../../output/confirm.ts'
import type { PreviewOptions } from './link-options.ts'

/** Runs a destructive action. A prompt shows the result of a dry run first. */
export async function runPreviewed<Result>(
  options: PreviewOptions,
  run: (validateOnly: boolean) => Promise<Result>,
  questionOf: (preview: Result) => string,
): Promise<Result> {
  if (options.dryRun === true) return run(true)
  if (willPrompt(options)) await confirm(visibleText(questionOf(await run(true))), options)
  return run(false)
}
