import { createWriteStream } from 'node:fs'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { systemScheduler } from '@kavka/kernel'
import { linesOf } from '../history/recorder.ts'
import type { ChaosResult } from '../run/chaos-result.ts'
import { reportHtml } from './report-html.ts'

/** Writes `report.html` and `history.jsonl`. `plan` describes the run. Returns the path of the report. */
export async function writeReport(directory: string, result: ChaosResult, plan: string): Promise<string> {
  const file = join(directory, 'report.html')
  await mkdir(directory, { recursive: true })
  await writeFile(file, reportHtml(result, plan, systemScheduler.wallMs()))
  await pipeline(historyText(result), createWriteStream(join(directory, 'history.jsonl')))
  return file
}

function* historyText({ history }: ChaosResult): Generator<string> {
  for (const line of linesOf(history)) yield `${JSON.stringify(line)}\n`
}
