/**
 * The ledger of a cluster link is a set of entries: what the link has copied and may delete, and what it must still
 * know when its source is lost. To add a kind, declare it here and in `link-ledger-record.kschema`.
 */
import { linkLedgerRecordCodec, Reader, Writer, ZERO_UUID } from '@kavka/protocol'
import type { LinkLedgerRecordLedgerEntry as EntryMessage, LinkProblem, LinkUpstream, Uuid } from '@kavka/protocol'
import { PersistentMap } from './persistent-map.ts'

type Declared<Kind extends keyof EntryMessage> = NonNullable<EntryMessage[Kind]>

export interface LedgerValues {
  /** An ACL that the link has copied or adopted, with the names of `kavka acl list`. */
  readonly acl: Declared<'acl'> & { readonly permission: 'ALLOW' | 'DENY' }
  /** A quota value that the link has copied. */
  readonly quota: Declared<'quota'>
  /** The start offsets of this share group are copies while it has this assignment epoch. */
  readonly group: Declared<'group'>
  /** The last value of a share group's setting that the link has seen in the source. */
  readonly setting: Declared<'setting'>
  /** A committed offset that was here at a reversal (`former`), or that refers to lost records (`truncated`). */
  readonly offset: Declared<'offset'> & { readonly reason: 'former' | 'truncated' }
  readonly mark: Declared<'mark'> & { readonly mark: LedgerMark }
  /** A problem of the last round that reached the source. */
  readonly problem: LinkProblem
  /** A path by which the source gets its own ACLs, quotas or group settings. */
  readonly upstream: Pick<LinkUpstream, 'subject' | 'clusterIds'>
  /** A part of a warning that a repeated command reports again. */
  readonly warning: Declared<'warning'>
  /** An address in the source, with the bootstrap servers that led to it. Other ones can select another listener. */
  readonly broker: Declared<'broker'>
  /** A SCRAM user that the link has copied. Without a fingerprint, it is a local user that the source has had too. */
  readonly user: Declared<'user'>
  /** The current runner's term, and the version of the link for which it began. */
  readonly term: Declared<'term'>
  /** The partition equals its source below this offset, while `basis` is unchanged. */
  readonly verified: Declared<'verified'>
  /** The source has received records in this partition after its promotion. */
  readonly lateWrite: Declared<'lateWrite'>
}

/** What the link knows about a name. */
export type LedgerMark =
  /** A broker has created the local topic with this ID automatically. */
  | 'auto-created-topic'
  /** The source has this topic, but the link has failed to create it. */
  | 'uncopied-topic'
  /** The discarded topic with this ID is copied again, or missing in the source. */
  | 'replaced-topic'
  /** The topic with this ID was missing when the source may have lost all its data. */
  | 'emptied-topic'
  /** The source can hide topics under this name. */
  | 'hidden-name'
  /** The last copy of this subject, such as `acls`, was incomplete. */
  | 'failed-subject'
  /** This consumer group had its own commits here before a `recopy`. */
  | 'used-group'
  /** The link follows the settings of this share group. */
  | 'followed-group'
  /** A group has its own higher offsets in a topic. The name also has the sum of its offsets in the source. */
  | 'moved-offsets'

export type LedgerKind = keyof LedgerValues
export type LedgerEntry<Kind extends LedgerKind = LedgerKind> = {
  [One in Kind]: { readonly kind: One; readonly value: LedgerValues[One] }
}[Kind]

/** The entries of one link. Immutable. */
export class LinkLedger {
  static readonly EMPTY = new LinkLedger(PersistentMap.empty())
  readonly byKind: PersistentMap<LedgerKind, PersistentMap<string, LedgerEntry>>

  private constructor(byKind: LinkLedger['byKind']) {
    this.byKind = byKind
  }

  get entries(): LedgerEntry[] {
    return [...this.byKind.values()].flatMap((ofKind) => [...ofKind.values()])
  }

  values<Kind extends LedgerKind>(kind: Kind): LedgerValues[Kind][] {
    return Array.from(this.byKind.get(kind)?.values() ?? [], ({ value }) => value as LedgerValues[Kind])
  }

  has(entry: LedgerEntry): boolean {
    return this.byKind.get(entry.kind)?.has(ledgerKey(entry)) === true
  }

  changed(entry: LedgerEntry, isRemoved: boolean): LinkLedger {
    const before = this.byKind.get(entry.kind) ?? PersistentMap.empty<string, LedgerEntry>()
    const after = isRemoved ? before.delete(ledgerKey(entry)) : before.set(ledgerKey(entry), declaredForm(entry))
    return new LinkLedger(after.size === 0 ? this.byKind.delete(entry.kind) : this.byKind.set(entry.kind, after))
  }
}

export function ledgerOf({ ledgers }: { readonly ledgers: ReadonlyMap<Uuid, LinkLedger> }, linkId: Uuid): LinkLedger {
  return ledgers.get(linkId) ?? LinkLedger.EMPTY
}

/** Two entries have the same key if their declared fields are equal. */
export function ledgerKey(entry: LedgerEntry): string {
  return encoded(entry).toString('latin1')
}

/** The entry with exactly its declared fields, in their order. Throws if a field has another type. */
export function declaredForm(entry: LedgerEntry): LedgerEntry {
  return entryIn(linkLedgerRecordCodec.decode(new Reader(encoded(entry)), 0).entry)!
}

export function entryMessage({ kind, value }: LedgerEntry): EntryMessage {
  return { ...NO_ENTRY, [kind]: value }
}

/** Returns null for a kind that this release does not know. */
export function entryIn(message: EntryMessage): LedgerEntry | null {
  const kind = LEDGER_KINDS.find((one) => message[one] !== null)
  return kind === undefined ? null : ({ kind, value: message[kind] } as LedgerEntry)
}

const NO_ENTRY = linkLedgerRecordCodec.decode(new Reader(encodedMessage({})), 0).entry
export const LEDGER_KINDS = Object.keys(NO_ENTRY) as readonly LedgerKind[]

function encoded({ kind, value }: LedgerEntry): Buffer {
  return encodedMessage({ [kind]: value })
}

function encodedMessage(entry: Partial<EntryMessage>): Buffer {
  const writer = new Writer(256)
  linkLedgerRecordCodec.encode(writer, { linkId: ZERO_UUID, entry }, 0)
  return writer.toBuffer()
}
