/** Runs `kavka topic import` and `kavka topic copy`. */
import { BrokerError, ClientError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { counted } from '@kavka/operations'
import { ErrorCode } from '@kavka/protocol'
import { fileSource, InvalidInput, topicSource } from '@kavka/records'
import type { TransferChoices, TransferSource } from '@kavka/records'
import { pairsOf } from '../../session/client-options.ts'
import { clientPropertiesOf } from '../../session/client-properties.ts'
import { errorMessageOf } from '../../session/failures.ts'
import type { Environment } from '../../session/property-sources.ts'
import type { RegistryOptions } from '../../session/registry-options.ts'
import { runChange } from '../../session/run-change.ts'
import type { ChangeOptions } from '../../session/run-change.ts'
import { withClient } from '../../session/session.ts'
import type { CommandResult } from '../../session/session.ts'
import { expandUnits } from '../../units.ts'
import { UsageError } from '../../usage-error.ts'
import { openInput } from './input-file.ts'
import { translatorOptions } from './registry-ports.ts'
import type { SchemaOptions } from './registry-ports.ts'
import { selectTopic } from './select-topic.ts'
import type { SelectOptions } from './select-topic.ts'
import { targetView } from './target-topic.ts'
import { TransferChange } from './transfer-change.ts'

export interface ImportOptions extends ChangeOptions, SchemaOptions, TransferChoices {
  readonly create?: true
  readonly config?: readonly string[]
  readonly compression?: string
  readonly again?: true
}

export interface CopyOptions extends ImportOptions, SelectOptions {
  readonly toBrokers?: string
  readonly toProfile?: string
  readonly toCommandConfig?: string
  readonly toRegistry?: string
}

const DENIALS: readonly unknown[] = [
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
]
const FENCINGS: readonly unknown[] = [ErrorCode.PRODUCER_FENCED, ErrorCode.INVALID_PRODUCER_EPOCH]

export async function importTopic(
  client: KafkaClient,
  topic: string,
  path: string,
  options: ImportOptions,
): Promise<CommandResult> {
  await using file = await openInput(path)
  const what = path === '-' ? 'standard input' : path
  return await transfer(client, fileSource(file), { verb: 'Import', what, topic }, options, process.env)
}

export async function copyTopic(
  client: KafkaClient,
  from: string,
  topic: string,
  options: CopyOptions,
): Promise<CommandResult> {
  const { toBrokers: brokers, toProfile: profile, toCommandConfig: commandConfig, toRegistry: registry } = options
  const source = topicSource(await selectTopic(client, from, options))
  const copy = async (
    target: KafkaClient,
    targetOptions: ImportOptions,
    environment: Environment,
  ): Promise<CommandResult> => {
    // Test clusters often share a cluster ID.
    if (
      from === topic &&
      (await targetView(target, topic))?.topicId === client.cluster.topic(from)!.topicId &&
      target.cluster.clusterId === client.cluster.clusterId
    )
      throw new UsageError(`kavka: cannot copy ${from} to itself; name another topic, or add --to-brokers`)
    return transfer(target, source, { verb: 'Copy', what: `topic ${from}`, topic }, targetOptions, environment)
  }
  if ((brokers ?? profile ?? commandConfig) === undefined)
    return copy(client, registry === undefined ? options : { ...options, registry }, process.env)
  // The source's addresses and credentials must not apply to the target.
  const targetOptions = { ...options, brokers, profile, commandConfig, registry, property: [] } as ImportOptions
  const environment = { ...process.env, KAVKA_BROKERS: undefined, KAVKA_SCHEMA_REGISTRY_URL: undefined }
  return withClient(targetOptions, (target) => copy(target, targetOptions, environment), environment)
}

async function transfer(
  client: KafkaClient,
  source: TransferSource,
  { verb, what, topic }: { readonly verb: 'Import' | 'Copy'; readonly what: string; readonly topic: string },
  options: ImportOptions & RegistryOptions,
  environment: Environment,
): Promise<CommandResult> {
  const { repartition = false, keepPartitions = false, newTimestamps = false, allowExpired = false } = options
  if (options.config !== undefined && options.create === undefined)
    throw new UsageError('kavka: --config requires --create')
  const input = {
    summary: `${verb} ${what} into topic ${topic}`,
    topic,
    create: options.create === true,
    configs: expandUnits(pairsOf(options.config, '--config')),
    again: options.again === true,
    repartition,
    keepPartitions,
    newTimestamps,
    allowExpired,
  }
  const change = new TransferChange(source, translatorOptions(client, topic, options, environment), {
    ...clientPropertiesOf(options, environment),
    ...(options.compression === undefined ? {} : { 'compression.type': options.compression }),
  })
  try {
    return await runChange(client, options, change, input, ({ records, isFinished, isResumed }) => {
      const wrote = `${counted(records, 'record')} to ${topic}`
      if (!isFinished)
        throw new UsageError(`kavka: interrupted after writing ${wrote}; run the command again to resume`)
      const hint = records === 0 ? ' To write them again, add --again.' : ''
      const note = isResumed ? ` The records that an earlier run wrote were skipped.${hint}` : ''
      return { json: { topic, records, isResumed }, text: `Wrote ${wrote}.${note}\n` }
    })
  } catch (error) {
    const failed = `kavka: cannot ${verb.toLowerCase()} ${what}`
    if (error instanceof InvalidInput) throw new UsageError(`${failed}: ${error.message}`)
    if (!(error instanceof ClientError)) throw error
    throw new UsageError(`${failed}: ${failureText(error, source.progressId(topic))}`)
  }
}

function failureText(error: ClientError, progressId: string): string {
  const { code } = [error, error.cause].find((one) => one instanceof BrokerError) ?? {}
  const reason = errorMessageOf(error).replace(/\.$/, '')
  if (DENIALS.includes(code))
    return `${reason}. Storing the progress needs Read on the group and Write on the transactional ID ${progressId}; grant them with \`kavka acl create\``
  const cause = FENCINGS.includes(code) ? 'another run has fenced this one, or its transaction timed out' : reason
  return `${cause}. Running the command again resumes it`
}
