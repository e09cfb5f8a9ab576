import { hash } from 'node:crypto'

const TAG_LENGTH = 7

/** A short name for a store in the metadata of committed offsets, which brokers limit to 4 KiB by default. */
export function storeTagOf(store: string): string {
  return hash('sha256', store, 'base64url').slice(0, TAG_LENGTH)
}
