/** Explains the missing and corrupt objects that a bucket check finds. */
import { counted } from '@kavka/operations'
import type { CheckBucketResponse } from '@kavka/protocol'

type Fault = CheckBucketResponse['faults'][number]

const KEYS_MAX = 3
/** The advice for a later content includes that for an earlier one. */
const CONTENTS = ['aborted', 'page', 'manifest']

/** The faults of one partition that have the same fix. */
export class FaultGroup {
  /** Spans the offsets of all faults. */
  #merged: Fault
  #hasGaps = false
  #count = 0
  readonly #shown: Fault[] = []

  static keyOf({ topic, isInTrash, partition, content }: Fault): string {
    return `${topic} ${isInTrash} ${partition} ${content === 'producers' || content === 'backup' ? content : 'records'}`
  }

  constructor(first: Fault) {
    this.#merged = first
  }

  add(fault: Fault): void {
    const merged = this.#merged
    if (this.#count++ < KEYS_MAX) this.#shown.push(fault)
    this.#hasGaps ||= fault.startOffset > merged.endOffset || fault.endOffset < merged.startOffset
    this.#merged = {
      ...merged,
      problem: fault.problem === 'missing' ? merged.problem : fault.problem,
      content: CONTENTS.indexOf(fault.content) > CONTENTS.indexOf(merged.content) ? fault.content : merged.content,
      startOffset: Math.min(merged.startOffset, fault.startOffset),
      endOffset: Math.max(merged.endOffset, fault.endOffset),
    }
  }

  text(): string {
    const { topic, inTrash, partition, effect, fix } = explained(this.#merged, this.#hasGaps)
    const others = this.#count - this.#shown.length
    const lines = [
      ...this.#shown.map(({ problem, key }) => `${problem === 'missing' ? 'Missing' : 'Corrupt'}: ${key}`),
      ...(others > 0 ? [`… and ${counted(others, 'more object')}; --json lists the keys.`] : []),
      `  Partition ${topic}-${partition}${inTrash ? ' (in the trash)' : ''}: ${effect}`,
      `  Fix: ${fix.replaceAll(/(?<=\.) (?=[A-Z])/g, '\n       ')}`,
    ]
    return `${lines.join('\n')}\n`
  }
}

export function explained(
  { topic, isInTrash, partition, key, problem, content, startOffset, endOffset }: Fault,
  hasGaps = false,
) {
  const offsets = `${hasGaps ? 'some of the ' : ''}offsets ${startOffset} to ${endOffset - 1}`
  const unreadable = `Consumers cannot read ${offsets} from the bucket`
  const putBack = 'Put the object back, from an earlier version in the bucket or from a copy.'
  const trim = `${isInTrash ? 'restore the topic from the trash and ' : ''}run \`kavka topic trim ${topic} --partition ${partition} --before ${endOffset}\``
  const fromDisk =
    problem === 'missing'
      ? 'If the leader still has all these records on its disk, it uploads them again now; repeat this check. Otherwise, put the object back, from an earlier version in the bucket or from a copy.'
      : `${putBack} If the leader still has all these records on its disk, you can delete the object and repeat this check, and the leader uploads them again.`
  const isList = content === 'page' || content === 'manifest'
  const keepLocal = isList
    ? ' If the earliest local offset is lower, use that offset, and the leader uploads the rest again.'
    : ''
  const giveUp = `${fromDisk} To give up all records before offset ${endOffset} instead, ${trim}.${keepLocal} A standby cluster then deletes its copy of them too. If this topic is a linked copy whose source still has all its records, fail it over, delete it, and copy it with a new link instead.`
  const [effect, fix] = {
    producers: [
      `No record is affected. A replica whose log starts at offset ${endOffset} cannot recognize retries of earlier batches.`,
      `${putBack} It is no longer used once the local log starts after that offset.`,
    ],
    backup: [
      `The newest restore point cannot restore ${offsets}, and later points may use the same object.`,
      `Run \`kavka backup now${problem === 'missing' ? '' : ' --full'}\`, which uploads again what the disks still have. Earlier points that use the object work again only if you put it back.`,
    ],
    aborted: [`${unreadable}, because their aborted transactions are not known.`, giveUp],
    page: [`${unreadable}, because the list of their objects is lost.`, giveUp],
    manifest: [
      `${unreadable}, and uploads stop after the next leader change.`,
      `Check that every broker uses the same bucket. ${giveUp}`,
    ],
  }[content] ?? [`${unreadable}.`, giveUp]
  const [firstOffset, lastOffset] = [startOffset, endOffset - 1]
  return {
    topic,
    inTrash: isInTrash,
    partition,
    key,
    problem,
    content,
    firstOffset,
    lastOffset,
    effect: effect!,
    fix: fix!,
  }
}
