/** Version 0 of UpdateLink, which release 0.4.0 sends and reads: a change as JSON, with ledger entries as texts. */
import { legacyEntryIn, legacyEntryText } from '../legacy-link-entries.ts'
import type { LedgerEntry } from '../link-ledger.ts'
import type { LinkChange } from './link-change.ts'

export function legacyChange(change: LinkChange): Buffer {
  return Buffer.from(JSON.stringify(withEntries(change, (entries: LedgerEntry[]) => entries.map(legacyEntryText))))
}

export function legacyChangeIn(json: Buffer): LinkChange {
  const change = JSON.parse(json.toString()) as LinkChange
  return withEntries(change, (texts: string[]) => texts.flatMap((text) => legacyEntryIn(text) ?? [])) as LinkChange
}

function withEntries(change: LinkChange, convert: (entries: never) => unknown[]): object {
  if (change.kind === 'entries' || change.kind === 'access')
    return { ...change, entries: convert(change.entries as never) }
  if (change.kind === 'term' && change.previous !== null)
    return { ...change, previous: convert([change.previous] as never)[0] ?? null }
  if (change.kind === 'topic' && change.foreignAcls !== undefined)
    return { ...change, foreignAcls: { ...change.foreignAcls, entries: convert(change.foreignAcls.entries as never) } }
  return change
}
