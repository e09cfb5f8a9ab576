/** Reads the entries of a link's ledger that were stored below format level 5, as texts: a name, a space and JSON. */
import type { Uuid } from '@kavka/protocol'
import { declaredForm, LEDGER_KINDS } from './link-ledger.ts'
import type { LedgerEntry } from './link-ledger.ts'

/** These entries served deletions and warnings that the link no longer makes. */
const OBSOLETE = new Set(['group-topic', 'deleted-offsets', 'chained-topic'])

/** Returns null for an obsolete or unreadable entry. Without an entry, a link deletes less, so it can be dropped. */
export function legacyEntryIn(text: string): LedgerEntry | null {
  const space = text.indexOf(' ')
  try {
    const entry = parsed(text.slice(0, space), text.slice(space + 1))
    return entry === null ? null : declaredForm(entry as LedgerEntry)
  } catch {
    return null
  }
}

function parsed(name: string, content: string): { kind: string; value: unknown } | null {
  if (OBSOLETE.has(name)) return null
  if (name === 'term') {
    const [version, term] = content.split(' ')
    return { kind: 'term', value: { version: Number(version), term: term as Uuid } }
  }
  const json: unknown = JSON.parse(content)
  if (typeof json === 'string') return { kind: 'mark', value: { mark: name, name: json } }
  switch (name) {
    case 'group-setting': {
      const [groupId, setting, value] = json as string[]
      return { kind: 'setting', value: { groupId, name: setting, value } }
    }
    case 'former-offset':
      return { kind: 'offset', value: { ...(json as object), reason: 'former' } }
    case 'truncated-offset':
      return { kind: 'offset', value: { ...(json as object), reason: 'truncated', leaderEpoch: -1 } }
    case 'failure':
      return { kind: 'problem', value: json }
    default:
      return LEDGER_KINDS.some((kind) => kind === name) ? { kind: name, value: json } : null
  }
}
