/** Adds up the responses of a bucket check, and explains its findings. */
import { counted } from '@kavka/operations'
import type { CheckBucketResponse } from '@kavka/protocol'
import { paragraphs, tableSection } from '../../output/table.ts'
import { formatSize } from '../../units.ts'
import { explained, FaultGroup } from './fault-advice.ts'

/** Further findings are only counted. */
const KEPT_MAX = 10_000
const SHOWN_MAX = 20

type Unknown = CheckBucketResponse['unknown'][number]

const UNKNOWN_KINDS: Readonly<Record<string, string>> = {
  cluster: 'another cluster ID',
  tier: 'no topic in the metadata',
  backup: 'another backup, from which you can restore',
  name: 'not written by Kavka',
  history: 'unused since older metadata was restored',
}

export class CheckReport {
  readonly #run: { readonly broker: number; readonly verify: boolean; readonly deleteOrphans: boolean }
  readonly #totals = {
    partitions: 0,
    backupPartitions: 0,
    inheritedPartitions: 0,
    objects: 0,
    sizeBytes: 0,
    hiddenTopics: 0,
    faults: 0,
    orphans: 0,
    orphanBytes: 0,
  }
  readonly #faults: ReturnType<typeof explained>[] = []
  /** Includes the faults that are only counted, so that a printed command covers all of them. */
  readonly #groups = new Map<string, FaultGroup>()
  readonly #orphans: { readonly key: string; readonly sizeBytes: number }[] = []
  readonly #unknown = new Map<string, Omit<Unknown, 'unknownTags'>>()
  #bucket = ''
  #error: string | null = null

  constructor(run: { readonly broker: number; readonly verify: boolean; readonly deleteOrphans: boolean }) {
    this.#run = run
  }

  add(page: CheckBucketResponse): void {
    const totals = this.#totals
    this.#bucket = page.bucket
    for (const key of [
      'partitions',
      'backupPartitions',
      'inheritedPartitions',
      'objects',
      'sizeBytes',
      'hiddenTopics',
    ] as const)
      totals[key] += page[key]
    for (const fault of page.faults) {
      if (totals.faults++ < KEPT_MAX) this.#faults.push(explained(fault))
      this.#groups.getOrInsertComputed(FaultGroup.keyOf(fault), () => new FaultGroup(fault)).add(fault)
    }
    for (const { key, sizeBytes } of page.orphans) {
      if (totals.orphans++ < KEPT_MAX) this.#orphans.push({ key, sizeBytes })
      totals.orphanBytes += sizeBytes
    }
    for (const { prefix, kind, objects, sizeBytes } of page.unknown) {
      const before = this.#unknown.get(prefix)
      const sums = { objects: objects + (before?.objects ?? 0), sizeBytes: sizeBytes + (before?.sizeBytes ?? 0) }
      if (before !== undefined || this.#unknown.size < KEPT_MAX) this.#unknown.set(prefix, { prefix, kind, ...sums })
    }
  }

  failed(message: string): void {
    this.#error = message
  }

  json() {
    return {
      intact: this.#totals.faults === 0 && this.#error === null,
      error: this.#error,
      bucket: this.#bucket,
      ...this.#run,
      totals: this.#totals,
      faults: this.#faults,
      orphans: this.#orphans,
      unknown: [...this.#unknown.values()],
    }
  }

  progress(): string {
    const { objects, sizeBytes, partitions, backupPartitions } = this.#totals
    // A tiered partition can be in both counts, so they have no sum.
    const owners = [
      (partitions > 0 || backupPartitions === 0) && counted(partitions, 'tiered partition'),
      backupPartitions > 0 && `${counted(backupPartitions, 'partition')} in the newest restore point`,
    ]
    return `Checked ${counted(objects, 'object')} (${formatSize(sizeBytes)}) of ${owners.filter((one) => one !== false).join(' and ')}`
  }

  text(): string {
    const { broker, verify, deleteOrphans } = this.#run
    const { faults, orphans, orphanBytes, hiddenTopics, inheritedPartitions } = this.#totals
    const orphaned = `${counted(orphans, 'orphaned object')} (${formatSize(orphanBytes)})`
    const lines = [
      `${this.progress()} in ${this.#bucket}, through broker ${broker}.`,
      this.#error !== null && `The check is incomplete: ${this.#error}`,
      hiddenTopics > 0 && `Skipped ${counted(hiddenTopics, 'topic')} that you may not describe.`,
      inheritedPartitions > 0 &&
        `Skipped ${counted(inheritedPartitions, 'tiered partition')} whose objects a restore has not copied.`,
      (faults > 0 || this.#error === null) &&
        `Found ${faults === 0 ? 'no missing or corrupt object' : counted(faults, 'missing or corrupt object')}.`,
      !verify && 'The checksums of the records were not verified; --verify downloads and verifies them.',
      orphans > 0 && (deleteOrphans ? `Deleted ${orphaned}.` : `Found ${orphaned}; --delete-orphans deletes them.`),
    ]
    const unknown = [...this.#unknown.values()]
    const unknownRows = unknown
      .slice(0, SHOWN_MAX)
      .map(({ prefix, kind, objects, sizeBytes }) => [
        prefix,
        objects,
        formatSize(sizeBytes),
        UNKNOWN_KINDS[kind] ?? kind,
      ])
    const orphanRows = this.#orphans.slice(0, SHOWN_MAX).map(({ key, sizeBytes }) => [key, formatSize(sizeBytes)])
    return paragraphs(
      `${lines.filter((line) => line !== false).join('\n')}\n`,
      ...this.#groups
        .values()
        .take(SHOWN_MAX)
        .map((group) => group.text()),
      tableSection('ORPHANS', ['KEY', 'SIZE'], orphanRows),
      tableSection('UNKNOWN PREFIXES (never deleted)', ['PREFIX', 'OBJECTS', 'SIZE', 'REASON'], unknownRows),
      unknown.some(({ kind }) => kind === 'backup') &&
        unknown.some(({ kind }) => kind !== 'backup') &&
        'Another backup may keep its tiered records under the other unknown prefixes. Keep them as long as you keep that backup.\n',
      Math.max(this.#groups.size, orphans, unknown.length) > SHOWN_MAX &&
        `Only the first ${SHOWN_MAX} findings of each kind are shown. --json lists up to ${KEPT_MAX}.\n`,
    )
  }
}
