/** Sends the writes for many topics in batches, and collects their outcomes. */
import { BrokerError, ClientError } from '@kavka/client'
import type { Outcome } from '@kavka/client'
import { ErrorCode, errorName } from '@kavka/protocol'
import type { Refusal } from '../plan.ts'
import { READ_TIMEOUT } from './existing-topics.ts'

/** A broker opens the logs of a whole batch at once, and must keep sending heartbeats meanwhile. */
const TOPICS_PER_BATCH_MAX = 50
const PARTITIONS_PER_BATCH_MAX = 500

export const VALIDATE_ONLY = { ...READ_TIMEOUT, validateOnly: true } as const

export interface NamedOutcome extends Outcome {
  readonly name: string
}

export interface BatchOptions {
  /** A failure is returned as an outcome, and the other topics are still changed. By default, `apply` rejects. */
  readonly continueOnError?: boolean
  /** For each request. */
  readonly timeoutMs?: number
}

/** The controller's verdict on the writes of a plan that is shown. */
export interface Validation {
  readonly rejected: readonly NamedOutcome[]
  readonly unknown: readonly string[]
}

export const NOT_VALIDATED: Validation = { rejected: [], unknown: [] }

export function batchesOf<Item>(items: readonly Item[], partitionsOf: (item: Item) => number = () => 1): Item[][] {
  const batches: Item[][] = []
  let partitions = Infinity
  for (const item of items) {
    partitions += partitionsOf(item)
    if (partitions > PARTITIONS_PER_BATCH_MAX || batches.at(-1)!.length === TOPICS_PER_BATCH_MAX) {
      batches.push([])
      partitions = partitionsOf(item)
    }
    batches.at(-1)!.push(item)
  }
  return batches
}

/** `failureText` starts the message of the error, as in "Failed to create topic". */
export async function sendBatches<Item, Result extends NamedOutcome>(
  batches: readonly (readonly Item[])[],
  options: BatchOptions,
  failureText: string,
  send: (batch: readonly Item[], options: { readonly timeoutMs?: number }) => Promise<readonly Result[]>,
): Promise<readonly Result[]> {
  const outcomes: Result[] = []
  for (const batch of batches) {
    const results = await send(batch, limitOf(options))
    const failed = options.continueOnError === true ? undefined : results.find(isFailure)
    if (failed !== undefined)
      throw new BrokerError(failed.errorCode, `${failureText} ${failed.name}: ${reasonOf(failed)}`)
    outcomes.push(...results)
  }
  return outcomes
}

export async function validateBatches<Item>(
  batches: readonly (readonly Item[])[],
  send: (batch: readonly Item[]) => Promise<readonly NamedOutcome[]>,
): Promise<Validation> {
  try {
    const outcomes = await sendBatches(batches, { continueOnError: true }, '', send)
    return { rejected: outcomes.filter(isFailure), unknown: [] }
  } catch (error) {
    if (!(error instanceof ClientError)) throw error
    return { rejected: [], unknown: [`The controller did not validate the change: ${sentence(error.message)}`] }
  }
}

/** `action` is a verb phrase that the name completes, such as "create topic". */
export function rejectionOf(action: string, outcome: NamedOutcome): Refusal {
  return { code: errorName(outcome.errorCode), text: `Cannot ${action} ${outcome.name}: ${reasonOf(outcome)}` }
}

export function limitOf({ timeoutMs }: BatchOptions): { readonly timeoutMs?: number } {
  return timeoutMs === undefined ? {} : { timeoutMs }
}

export function isFailure({ errorCode }: Outcome): boolean {
  return errorCode !== ErrorCode.NONE
}

function reasonOf({ errorCode, errorMessage }: Outcome): string {
  return sentence(new BrokerError(errorCode, errorMessage).message)
}

function sentence(text: string): string {
  return /[.?]$/.test(text) ? text : `${text}.`
}
