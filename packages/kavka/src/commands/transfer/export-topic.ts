import { createWriteStream } from 'node:fs'
import { lstat, rename, rm } from 'node:fs/promises'
import { pipeline } from 'node:stream/promises'
import type { ConsumerRecord, KafkaClient } from '@kavka/client'
import { counted } from '@kavka/operations'
import { exportLines, InvalidInput, withTransactionMarks } from '@kavka/records'
import { print } from '../../output/print.ts'
import type { CommandResult } from '../../session/session.ts'
import { UsageError } from '../../usage-error.ts'
import { ProgressLine } from './progress-line.ts'
import { selectTopic } from './select-topic.ts'
import type { SelectOptions } from './select-topic.ts'

const WRITE_CHARS = 262_144

/** The file `-` is standard output. */
export async function exportTopic(
  client: KafkaClient,
  topic: string,
  file: string,
  options: SelectOptions,
): Promise<CommandResult> {
  const selected = await selectTopic(client, topic, options, true)
  const scan = selected.scan(selected.ranges)
  using progress = new ProgressLine('Exported')
  let records = 0
  async function* reported(): AsyncGenerator<readonly ConsumerRecord[]> {
    for await (const chunk of scan.chunks()) {
      records += chunk.length
      if (file !== '-' || !process.stdout.isTTY) progress.update(records, scan.progress.fraction)
      yield options.readUncommitted === true ? await withTransactionMarks(client, chunk) : chunk
    }
  }
  const texts = inLargePieces(exportLines(selected, reported()))
  try {
    if (file !== '-') await writeWhole(file, texts)
    else for await (const text of texts) if (!(await print(text))) break
  } catch (error) {
    if (error instanceof InvalidInput) throw new UsageError(`kavka: cannot export ${topic}: ${error.message}`)
    const isOfFile = error instanceof Error && 'syscall' in error
    throw isOfFile ? new UsageError(`kavka: cannot write ${file}: ${error.message}`) : error
  }
  const hasSchemas = selected.registry !== null
  const note = hasSchemas ? '' : ' No schema registry is known, so schemas are not included.'
  return {
    json: { topic, file, records, hasSchemas },
    text: `Exported ${counted(records, 'record')} of ${topic} to ${file}.${note}\n`,
  }
}

async function* inLargePieces(texts: AsyncIterable<string>): AsyncGenerator<string> {
  let piece = ''
  for await (const text of texts) {
    if ((piece += text).length < WRITE_CHARS) continue
    yield piece
    piece = ''
  }
  yield piece
}

/** A failed export leaves an earlier file as it is. */
async function writeWhole(file: string, texts: AsyncIterable<string>): Promise<void> {
  const existing = await lstat(file).catch(() => null)
  if (existing?.isFile() === false) return pipeline(texts, createWriteStream(file))
  const partial = `${file}.partial`
  try {
    await pipeline(texts, createWriteStream(partial, { flush: true, mode: existing?.mode ?? 0o666 }))
    await rename(partial, file)
  } finally {
    await rm(partial, { force: true })
  }
}
