/** The record payloads of `kafka-producer-perf-test`. */
import { isUtf8 } from 'node:buffer'
import { existsSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { recordTextIn } from '@kavka/kernel'
import type { Random } from '@kavka/kernel'
import type { ParsedCommand } from '../../subcommands/parse-command.ts'
import type { Terminal } from '../../tool.ts'

const LETTERS = 26
const A = 65

/** Returns the payload of the record with this index. */
export type Payloads = (index: number) => Buffer

/** Throws if the payload file is missing or empty. */
export function payloadsOf(command: ParsedCommand, random: Random, terminal: Terminal): Payloads {
  const [size, file] = [command.number('recordSize'), command.text('payloadFile')]
  if (file !== undefined) {
    const payloads = readPayloads(file, command.text('payloadDelimiter')!, terminal)
    return () => payloads[random.below(payloads.length)]!
  }
  if (size === undefined) return (index) => Buffer.from(String(index))
  return () => {
    const payload = Buffer.allocUnsafe(size)
    for (let at = 0; at < size; at++) payload[at] = A + random.below(LETTERS)
    return payload
  }
}

function readPayloads(file: string, delimiter: string, terminal: Terminal): readonly Buffer[] {
  terminal.out(`Reading payloads from: ${resolve(file)}\n`)
  const bytes = existsSync(file) ? recordTextIn(readFileSync(file), file) : Buffer.alloc(0)
  if (bytes.length === 0) throw new Error('File does not exist or empty file provided.')
  // Latin-1 maps each byte to one character, so payloads that are not UTF-8 keep their bytes.
  const encoding = isUtf8(bytes) ? 'utf8' : 'latin1'
  const parts = bytes.toString(encoding).split(new RegExp(delimiter === '\\n' ? '\r?\n' : delimiter))
  if (parts.at(-1) === '') parts.pop()
  terminal.out(`Number of records read: ${parts.length}\n`)
  return parts.map((part) => Buffer.from(part, encoding))
}
