import { alterLink, counted } from '@kavka/operations'
import { ACCEPTABLE_LINK_FINDINGS } from '@kavka/protocol'
import type { LinkCutover, LinkFinding } from '@kavka/protocol'
import type { Command } from 'commander'
import { paragraphs } from '../../output/table.ts'
import { clientCommand } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { durationOf, selectedTopics, withPreviewOptions, withTopicOption } from './link-options.ts'
import type { PreviewOptions, SelectionOptions } from './link-options.ts'
import { runPreviewed } from './previewed.ts'
import {
  DRY_RUN,
  findingList,
  forSameCluster,
  lagText,
  optionalSection,
  shortList,
  shortTable,
  statusHint,
  total,
  warningList,
} from './texts.ts'

interface CutoverOptions extends SelectionOptions, PreviewOptions {
  readonly wait: string
}

type Action = 'promote' | 'failover'

export function addPromoteCommand(link: Command): void {
  withTopicOption(
    clientCommand(
      link,
      'promote <link>',
      "make linked topics writable once the source's clients have stopped and all records are copied and verified; exit code 1 if a finding prevents that, or if the source has, or may have, received records since a promotion",
    ),
  )
    .option('--quiet-period <duration>', 'how long the source must receive no records', '2s')
    .option('--wait <duration>', 'how long to wait for the copy, for its verification and for the partitions', '30s')
    .option(
      '--accept <code>',
      `promote despite this finding, repeatable: ${ACCEPTABLE_LINK_FINDINGS.join(', ')}`,
      (codes: string, earlier: string[] | undefined) => [...(earlier ?? []), ...codes.split(',')],
    )
    .option('--dry-run', 'run the checks without changing anything')
    .action((name: string, options: CutoverOptions & { readonly quietPeriod: string; readonly accept?: string[] }) =>
      runAndPrint(options, async (client) => {
        const cutover = await alterLink(client, 'promote', {
          name,
          topics: selectedTopics(options),
          quietMs: durationOf(options.quietPeriod, '--quiet-period'),
          timeoutMs: durationOf(options.wait, '--wait'),
          validateOnly: options.dryRun === true,
          accepted: options.accept ?? [],
        })
        if (isIncomplete(cutover, options) || knownMissing(cutover) > 0 || cutover.hasUncheckedPartitions === true)
          process.exitCode = 1
        return { json: cutover, text: cutoverText('promote', name, cutover, options) }
      }),
    )
}

export function addFailoverCommand(link: Command): void {
  const command = clientCommand(
    link,
    'failover <link>',
    'make linked topics writable without the source, and report what may be missing; exit code 1 if a partition is not writable yet',
  )
  withPreviewOptions(withTopicOption(command))
    .option('--wait <duration>', 'how long to wait for the partitions', '30s')
    .action((name: string, options: CutoverOptions) =>
      runAndPrint(options, async (client) => {
        const fields = { name, topics: selectedTopics(options), timeoutMs: durationOf(options.wait, '--wait') }
        const cutover = await runPreviewed(options, {
          run: (validateOnly) => alterLink(client, 'failover', { ...fields, validateOnly }),
          questionOf: (preview) =>
            paragraphs(
              details('failover', preview),
              `Fail over ${scopeText(preview)}? Copying ends, and open transactions are aborted.`,
            ),
        })
        if (isIncomplete(cutover, options)) process.exitCode = 1
        return { json: cutover, text: cutoverText('failover', name, cutover, options) }
      }),
    )
}

function isIncomplete({ obstacles, partitions }: LinkCutover, { dryRun }: PreviewOptions): boolean {
  return obstacles.length > 0 || (dryRun !== true && partitions.some(({ isWritable }) => !isWritable))
}

function knownMissing({ partitions }: Pick<LinkCutover, 'partitions'>): number {
  return partitions.reduce((sum, { missingRecords }) => sum + (missingRecords ?? 0), 0)
}

function longestLag({ partitions }: Pick<LinkCutover, 'partitions'>): string | null {
  if (partitions.some(({ lagMs }) => lagMs === null)) return null
  return lagText(partitions.reduce((longest, { lagMs }) => Math.max(longest, lagMs!), 0))
}

function ownPartitions({ partitions }: LinkCutover): LinkCutover['partitions'] {
  return partitions.filter(({ hadEarlierCutover }) => hadEarlierCutover !== true)
}

function scopeText(cutover: LinkCutover): string {
  const partitions = ownPartitions(cutover)
  const topics = new Set(partitions.map(({ topic }) => topic))
  return `${counted(topics.size, 'topic')} with ${counted(partitions.length, 'partition')}`
}

export function cutoverText(action: Action, name: string, cutover: LinkCutover, options: CutoverOptions): string {
  const [verb, past] = action === 'promote' ? ['promote', 'Promoted'] : ['fail over', 'Failed over']
  if (cutover.obstacles.length > 0) {
    const obstacles = new Set(cutover.obstacles)
    const blocking = cutover.findings.filter(({ message }) => obstacles.has(message))
    const stopHint = blocking.some(({ code }) => code === 'partition-stopped' || code === 'copy-differs')
      ? `List the choices for the stopped partitions with: ${forSameCluster(`kavka link status ${name}`, options)}\n`
      : ''
    return paragraphs(
      `Cannot ${verb} link ${name}:\n${findingList(blocking, 20) || shortList(cutover.obstacles)}`,
      optionalSection('OTHER FINDINGS', remarks(cutover)),
      `Nothing was changed.${acceptHint(blocking)}\n${stopHint}`,
    )
  }
  if (options.dryRun === true)
    return paragraphs(details(action, cutover), `The command would ${verb} ${scopeText(cutover)}. ${DRY_RUN}`)
  const pending = cutover.partitions.filter(({ isWritable }) => !isWritable).length
  const outcome =
    pending === 0
      ? 'All of them are writable.\n'
      : `Not writable yet: ${counted(pending, 'partition')}. The brokers continue in the background.\n${statusHint(name, options)}`
  const missing = action === 'promote' ? knownMissing(cutover) : 0
  return paragraphs(
    details(action, cutover),
    `${past} ${scopeText(cutover)}. ${outcome}`,
    missing !== 0 && `The copy is incomplete: the source has ${counted(missing, 'record')} more. See the findings.\n`,
    cutover.hasUncheckedPartitions === true && 'The source may have records that were not copied. See the findings.\n',
  )
}

function acceptHint(blocking: readonly LinkFinding[]): string {
  const flags = new Set(blocking.flatMap(({ code, blocks }) => (blocks === 'always' ? [] : `--accept ${code}`)))
  if (flags.size === 0) return ''
  const required = new Set(blocking.flatMap(({ code, blocks }) => (blocks === 'always' ? code : [])))
  return required.size === 0
    ? ` To take the risk instead of removing its cause, add ${[...flags].join(' ')}.`
    : ` You must resolve ${[...required].join(', ')}. To take the risk of the others, add ${[...flags].join(' ')}.`
}

function details(action: Action, cutover: LinkCutover): string {
  const isFailover = action === 'failover'
  const rows = [...Map.groupBy(ownPartitions(cutover), ({ topic }) => topic)]
    .map(([topic, partitions]) => ({ topic, partitions, pending: partitions.filter((one) => !one.isWritable).length }))
    .toSorted((a, b) => knownMissing(b) - knownMissing(a) || b.pending - a.pending)
    .map(({ topic, partitions, pending }) => [
      topic,
      partitions.length,
      partitions.length - pending,
      total(partitions.map(({ missingRecords }) => missingRecords)) ?? 'unknown',
      ...(isFailover ? [longestLag({ partitions }), total(partitions.map((one) => one.abortedTransactions))] : []),
    ])
  const heads = ['TOPIC', 'PARTITIONS', 'WRITABLE', 'KNOWN-MISSING']
  const missing = knownMissing(cutover)
  const lag = longestLag(cutover)
  const risk =
    lag === null
      ? 'The lag of some partitions is unknown, so any number of their records may be missing.'
      : `Records that the source received in the last ${lag}, or receives later, may be missing. So may older records with acks=1 that it had not replicated.`
  const warnings = [
    ...(missing > 0 ? [`This cluster lacks at least ${counted(missing, 'record')} of the source.`] : []),
    ...(isFailover && rows.length > 0 ? [risk] : []),
  ]
  return paragraphs(
    shortTable(isFailover ? [...heads, 'TIME-LAG', 'ABORTED-TRANSACTIONS'] : heads, rows),
    warningList(warnings),
    remarks(cutover),
  )
}

/** The findings that prevent nothing. The warnings of earlier attempts have no code. */
function remarks({ findings, obstacles, warnings }: LinkCutover): string {
  const coded = new Set(findings.map(({ message }) => message))
  const blocking = new Set(obstacles)
  return (
    findingList(findings.filter(({ message }) => !blocking.has(message))) +
    warningList(warnings.filter((text) => !coded.has(text)))
  )
}
