/** The runner of the backup and of cluster links, and the form of the responses to its requests. */
import { ErrorCode } from '@kavka/protocol'
import { apiError } from './decision.ts'
import type { ApiError, Decision } from './decision.ts'
import type { MetadataImage } from './image.ts'
import type { MetadataRecord } from './records.ts'

export type Update = Decision<ApiError & { readonly metadataOffset: number }>

/** Returns the active broker with the lowest ID, or -1 without an active broker. */
export function runnerOf({ brokers }: MetadataImage): number {
  const active = [...brokers.values()].filter(({ fenced, inControlledShutdown }) => !fenced && !inControlledShutdown)
  return active.length === 0 ? -1 : Math.min(...active.map(({ id }) => id))
}

export function updated(records: readonly MetadataRecord[]): Update {
  return { records, respond: (metadataOffset) => ({ ...apiError(ErrorCode.NONE), metadataOffset }) }
}

export function rejected(errorCode: number, message: string | null): Update {
  return { records: [], respond: (metadataOffset) => ({ ...apiError(errorCode, message), metadataOffset }) }
}
