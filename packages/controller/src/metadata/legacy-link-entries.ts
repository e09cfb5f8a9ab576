/**
 * Release 0.4.0 has the entries of a link's ledger as texts: a name, a space and JSON. A cluster keeps that form below
 * format level 5, and version 0 of UpdateLink always has it. That release compares the texts, so the order of the JSON
 * keys matters. It stores the texts of newer kinds without reading them.
 */
import type { Uuid } from '@kavka/protocol'
import { declaredForm, LEDGER_KINDS } from './link-ledger.ts'
import type { LedgerEntry } from './link-ledger.ts'

/** These entries served deletions and warnings that the link no longer makes. */
const OBSOLETE = new Set(['group-topic', 'deleted-offsets', 'chained-topic'])

export function legacyEntryText(given: LedgerEntry): string {
  const { kind, value } = declaredForm(given)
  if (kind === 'term') return `term ${value.version} ${value.term}`
  if (kind === 'mark') return textOf(value.mark, value.name)
  if (kind === 'setting') return textOf('group-setting', [value.groupId, value.name, value.value])
  if (kind === 'problem') return textOf('failure', value)
  if (kind === 'warning')
    return textOf(kind, Object.fromEntries(Object.entries(value).filter(([, one]) => one !== null)))
  if (kind !== 'offset') return textOf(kind, value)
  const { reason, ...former } = value
  const { groupId, topic, partition, offset } = former
  return textOf(`${reason}-offset`, reason === 'former' ? former : { groupId, topic, partition, offset })
}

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

function textOf(name: string, content: unknown): string {
  return `${name} ${JSON.stringify(content)}`
}
