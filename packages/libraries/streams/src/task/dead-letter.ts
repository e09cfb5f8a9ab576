import type { WindowResult } from '../operators/operator.ts'
import { binaryOf } from '../state/binary-string.ts'
import { withoutDisorder } from '../time/disorder-header.ts'
import type { Header } from '../types/record.ts'
import type { InputRecord, OutputRecord } from './task-ports.ts'

const PREFIX = '__streams.errors.'

/** The record with its bytes unchanged, and the headers of KIP-1034 after its own. */
export function deadLetterRecord(
  topic: string,
  failed: InputRecord | WindowResult,
  error: unknown,
  nowMs: number,
): OutputRecord {
  const { name, message, stack = '' } = error instanceof Error ? error : new Error(String(error))
  const cause = [header('exception', name), header('message', message), header('stacktrace', stack)]
  return divertedRecord(topic, failed, nowMs, cause)
}

/**
 * A record for the dead-letter or late-record topic. Its headers name its origin and its original timestamp. Its own
 * timestamp is the present, because the topic's retention would delete the records of a backlog at once.
 */
export function divertedRecord(
  topic: string,
  from: InputRecord | WindowResult,
  nowMs: number,
  cause: readonly Header[] = [],
): OutputRecord {
  const headers =
    'store' in from
      ? [...cause, header('store', from.store)]
      : [
          ...withoutDisorder(from.headers).filter(({ key }) => !key.startsWith(PREFIX)),
          ...cause,
          header('topic', from.topic),
          header('partition', from.partition),
          header('offset', from.offset),
        ]
  if (from.timestamp >= 0) headers.push(header('timestamp', from.timestamp))
  const [key, value] =
    'store' in from ? [from.key, from.value] : [from.key && binaryOf(from.key), from.value && binaryOf(from.value)]
  return { topic, key, value, timestamp: Math.floor(nowMs), headers }
}

/** The limit keeps an error that quotes a large record from making the dead-letter record too large. */
const HEADER_LENGTH_MAX = 8192

function header(name: string, value: string | number): Header {
  return { key: PREFIX + name, value: Buffer.from(String(value).slice(0, HEADER_LENGTH_MAX)) }
}
