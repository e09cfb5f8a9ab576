/** The record payloads of `kafka-producer-perf-test`. */
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { readTextFile } from '@kavka/kernel'
import type { Random } from '@kavka/kernel'
import type { ParsedCommand } from '../../subcommands/parse-command.ts'
import type { Terminal } from '../../tool.ts'

const LETTERS = 26
const A = 65

/** Returns the payload of the record with this index. */
export type Payloads = (index: number) => Buffer

/** Throws if the payload file is missing, empty or not text. */
export function payloadsOf(command: ParsedCommand, random: Random, terminal: Terminal): Payloads {
  const [size, file] = [command.number('record_size'), command.text('payload_file')]
  if (file !== undefined) {
    const payloads = readPayloads(file, command.text('payload_delimiter')!, terminal)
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
  const text = existsSync(file) ? readTextFile(file) : ''
  if (text === '') throw new Error('File does not exist or empty file provided.')
  const parts = text.split(new RegExp(delimiter === '\\n' ? '\r?\n' : delimiter))
  if (parts.at(-1) === '') parts.pop()
  terminal.out(`Number of records read: ${parts.length}\n`)
  return parts.map((part) => Buffer.from(part))
}
