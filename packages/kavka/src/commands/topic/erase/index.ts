import { Option } from 'commander'
import type { Command } from 'commander'
import { counted, enumerated, numbered } from '@kavka/operations'
import { addRegistryOption } from '../../../session/registry-options.ts'
import type { RegistryOptions } from '../../../session/registry-options.ts'
import { changeCommand, runChange } from '../../../session/run-change.ts'
import type { ChangeOptions } from '../../../session/run-change.ts'
import { runAndPrint } from '../../../session/session.ts'
import { parseTimeout } from '../../../units.ts'
import { UsageError } from '../../../usage-error.ts'
import { eraseKeysChange, keysWithValues, missingKeys } from './erase-keys.ts'
import { compactReplicas } from './replica-compaction.ts'
import type { CompactionState } from './replica-compaction.ts'

interface EraseOptions extends ChangeOptions, RegistryOptions {
  readonly decode?: true
  readonly hex?: true
  readonly timeout?: number
}

/** The journal of a busy broker keeps a record for up to three minutes. */
const TIMEOUT_MS = 600_000

export function addEraseKeysCommand(parent: Command): void {
  const description = 'erase the values of keys from every replica of a compacted topic'
  addRegistryOption(changeCommand(parent, 'erase <topic> <keys...>', description))
    .option('-d, --decode', 'compare keys that have a schema as `consume --decode` prints them')
    .addOption(new Option('--hex', 'read the keys as hexadecimal bytes').conflicts('decode'))
    .option('--timeout <duration>', 'stop waiting for the replicas after this time (default: 10m)', parseTimeout)
    .action((topic: string, given: readonly string[], options: EraseOptions) => erase(topic, given, options))
}

async function erase(topic: string, given: readonly string[], options: EraseOptions): Promise<void> {
  const keys = options.hex ? given.map(hexDigitsOf) : given
  const decoder = options.decode && (await (await import('../../../registry/record-codecs.ts')).recordDecoder(options))
  const change = eraseKeysChange(decoder ?? null)
  const input = { topic, keys, isHex: options.hex }
  await runAndPrint(options, (client) =>
    runChange(client, options, change, input, async (tombstones, { effects }) => {
      const timeoutMs = options.timeout ?? TIMEOUT_MS
      const state = await compactReplicas(client, topic, tombstones, { timeoutMs, report: progressReporter(options) })
      const isCompacted = state.pending.length === 0
      const rewrittenKeys =
        isCompacted && tombstones.length > 0 ? await keysWithValues(client, input, decoder ?? null) : []
      const isErased = isCompacted && rewrittenKeys.length === 0
      const missing = missingKeys(keys, tombstones)
      // A misspelled key must not look like an erased one.
      if ((!isErased || missing.length > 0) && options.embedding === undefined) process.exitCode = 1
      const notErased = [
        ...state.keptPaths.map(({ broker, path }) => `Not erased: ${path} on broker ${broker}, until you remove it.`),
        ...effects.map(({ text }) => text).filter((text) => text.startsWith('Not erased')),
      ]
      const found = [...new Set(tombstones.map(({ key }) => key))]
      const partitions = [...new Set(tombstones.map(({ partition }) => partition))].toSorted((a, b) => a - b)
      const subject = found.length === 1 ? `key ${found[0]}` : counted(found.length, 'key')
      const where = `${numbered('partition', partitions)} of ${topic}`
      const outcome = isErased
        ? [`Erased ${subject} in ${where}. No replica has the values. A tombstone still holds its key.`]
        : isCompacted
          ? [`Not erased: a producer has written ${enumerated(rewrittenKeys)} again. Stop it first.`, AGAIN]
          : [`Deleted ${subject} in ${where}, but replicas may still have values:`, ...pendingLines(state), AGAIN]
      const lines = [
        ...(found.length > 0 ? outcome : []),
        ...(missing.length > 0
          ? [`No record of ${topic} has the key ${enumerated(missing)}. \`kavka consume --format %k\` prints the keys.`]
          : []),
        ...notErased,
      ]
      const json = {
        topic,
        isErased,
        tombstones,
        missingKeys: missing,
        rewrittenKeys,
        pending: state.pending,
        notErased,
      }
      return { json, text: `${lines.join('\n')}\n` }
    }),
  )
}

const AGAIN = 'Run this command again to continue.'

function hexDigitsOf(key: string): string {
  const digits = key.replace(/^0x/i, '')
  if (/^(?:[\da-f]{2})+$/i.test(digits)) return digits
  throw new UsageError(`kavka: invalid key '${key}' for --hex: expected pairs of hexadecimal digits, such as 0x002a`)
}

function pendingLines({ pending }: CompactionState): string[] {
  return Array.from(
    Map.groupBy(pending, ({ broker, reason }) => `${broker} ${reason}`).values(),
    (same) =>
      `  broker ${same[0]!.broker}, ${numbered(
        'partition',
        same.map(({ partition }) => partition),
      )}: ${same[0]!.reason}`,
  )
}

function progressReporter({ embedding }: EraseOptions): (state: CompactionState) => void {
  const shown = new Set<string>()
  return (state) => {
    if (embedding !== undefined || !process.stderr.isTTY) return
    for (const line of pendingLines(state)) {
      if (!shown.has(line)) process.stderr.write(`Waiting for ${line.trimStart()}\n`)
      shown.add(line)
    }
  }
}
