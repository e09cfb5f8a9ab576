/** The options that several link commands share, and their fields in AlterLink. */
import type { Command } from 'commander'
import type { AlterLinkRequest } from '@kavka/protocol'
import type { ConfirmOptions } from '../../output/confirm.ts'
import { appended, pairsOf, wholeNumber } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { expandUnits, parseDuration } from '../../units.ts'
import { UsageError } from '../../usage-error.ts'
import { rateParser } from '../placement/operation-command.ts'
import { sourcePropertiesOf } from './source-properties.ts'
import type { SourceOptions } from './source-properties.ts'

export interface DefinitionOptions extends ClientOptions, SourceOptions {
  readonly topics?: string
  readonly excludeTopics?: string
  readonly groups?: string
  readonly acls?: boolean
  readonly quotas?: boolean
  readonly throttle?: number
  readonly replicationFactor?: number
  readonly topicConfig?: readonly string[]
}

export interface SelectionOptions extends ClientOptions {
  readonly topic?: readonly string[]
}

export interface PreviewOptions extends ConfirmOptions {
  readonly dryRun?: true
}

const REPLICATION_FACTOR_MAX = 0x7fff
const DURATION_MAX_MS = 86_400_000

export function withDefinitionOptions(command: Command): Command {
  return command
    .option('--from <addresses>', 'bootstrap servers of the source cluster, as the brokers reach them')
    .option(
      '--source-config <file>',
      'Java or librdkafka client properties file with the TLS and SASL settings for the source',
    )
    .option(
      '--topics <regex>',
      'copy the topics whose whole name matches; takes a list with commas; a new link copies all',
      pattern('--topics'),
    )
    .option(
      '--exclude-topics <regex>',
      'skip the topics whose whole name matches; takes a list with commas',
      pattern('--exclude-topics'),
    )
    .option(
      '--groups <regex>',
      "copy the committed offsets of the matching groups, or '' for none; takes a list with commas; a new link copies all",
      pattern('--groups'),
    )
    .option('--no-acls', 'do not copy ACLs and SCRAM users')
    .option('--no-quotas', 'do not copy quotas')
    .option('--throttle <rate>', 'bytes per second that each broker may copy, such as 50MiB; 0 is unlimited', (text) =>
      text === '0' ? 0 : rateParser('--throttle')(text),
    )
    .option(
      '--replication-factor <count>',
      "replication factor of new linked topics; 0 keeps the source's",
      parseReplicationFactor,
    )
    .option(
      '--topic-config <key=value>',
      'setting for new linked topics, such as min.insync.replicas=2; may be repeated',
      appended,
    )
}

export function withTopicOption(command: Command): Command {
  return command.option('--topic <name>', 'only this topic of the link; may be repeated', appended)
}

export function withPreviewOptions(command: Command): Command {
  return command
    .option('--dry-run', 'show the effect without changing anything')
    .option('-y, --yes', 'skip the confirmation prompt')
}

/** Repeated patterns are alternatives. */
function pattern(what: string): (text: string, before?: string) => string {
  return (text, before) => {
    try {
      // The broker's RE2 also has inline flags, such as (?i).
      RegExp(text.replaceAll(/\(\?[imsU]+\)/g, ''))
    } catch (error) {
      throw new UsageError(`kavka: ${what}: ${(error as SyntaxError).message}; use a pattern such as 'orders.*|users'`)
    }
    return before === undefined ? text : `${before}|${text}`
  }
}

function parseReplicationFactor(text: string): number {
  const count = wholeNumber('--replication-factor')(text)
  if (count > REPLICATION_FACTOR_MAX) throw new UsageError(`kavka: '${text}' is too large for --replication-factor`)
  return count
}

/** An option that is not given becomes null or -1, which keeps the link's setting. */
export function scopeFields(options: DefinitionOptions): Partial<AlterLinkRequest> {
  const configs = Object.entries(expandUnits(pairsOf(options.topicConfig, '--topic-config')))
  return {
    topicPattern: options.topics ?? null,
    excludePattern: options.excludeTopics ?? null,
    groupPattern: options.groups ?? null,
    copiesAcls: Number(options.acls ?? -1),
    copiesQuotas: Number(options.quotas ?? -1),
    throttle: options.throttle ?? -1,
    replicationFactor: options.replicationFactor ?? -1,
    configs: configs.length === 0 ? null : configs.map(([name, value]) => ({ name, value })),
  }
}

export async function definitionFields(
  options: DefinitionOptions,
  currentServers?: string,
): Promise<Partial<AlterLinkRequest>> {
  const { properties, ignored } = await sourcePropertiesOf(options, currentServers)
  if (ignored.length > 0) {
    process.stderr.write(
      `kavka: ignoring ${ignored.join(', ')} in ${options.sourceConfig}: not supported, or not used with security.protocol=${properties['security.protocol'] ?? 'PLAINTEXT'}\n`,
    )
  }
  return {
    ...scopeFields(options),
    properties: Object.entries(properties).map(([name, value]) => ({ name, value: Buffer.from(value) })),
  }
}

export function selectedTopics({ topic }: SelectionOptions): string[] {
  return [...new Set(topic)]
}

export function durationOf(text: string, what: string): number {
  const ms = text === '0' ? 0 : parseDuration(text, what)
  if (ms > DURATION_MAX_MS) throw new UsageError(`kavka: ${what} must be at most 1d, not '${text}'`)
  return ms
}
