/** Sets and removes settings of topics, brokers and groups. */
import { alterManyConfigs } from '@kavka/client'
import type { ConfigResource, KafkaClient } from '@kavka/client'
import { formatBytes, formatDuration } from '@kavka/kernel'
import type { Change } from '../change.ts'
import type { Effect, Target } from '../plan.ts'
import { uncountedTexts } from '../topics/record-counts.ts'
import {
  batchesOf,
  NOT_VALIDATED,
  rejectionOf,
  sendBatches,
  VALIDATE_ONLY,
  validateBatches,
} from '../topics/topic-batches.ts'
import type { BatchOptions, NamedOutcome, Validation } from '../topics/topic-batches.ts'
import { readerEffects } from '../topics/topic-readers.ts'
import { minIsrEffects } from '../topics/min-isr.ts'
import { unreadEffects } from '../topics/unread-records.ts'
import { describeResources, isBroker, NO_IMPACT, readImpact } from './config-evidence.ts'
import type { ConfigImpact, DescribedResource } from './config-evidence.ts'
import { erasingResetRefusals } from './erasing-resets.ts'
import { expandedSettings } from '../topics/expanded-settings.ts'
import { erasuresOf, lossEffects } from './retention-loss.ts'
import { resourceText, SOURCE, sourceOf, valueAfter } from './setting-changes.ts'
import type { ResourceSettings } from './setting-changes.ts'
import { riskOf } from './setting-risks.ts'
import { isSecretBrokerKey, unknownKeyRefusals } from './unknown-keys.ts'

const HIDDEN = '[hidden]'
const READERS_NAMED_MAX = 10

export interface ConfigAlteration extends BatchOptions {
  readonly resources: readonly ResourceSettings[]
  /** Stores unknown broker settings. */
  readonly force?: boolean | undefined
  /** For resets that the user did not name, such as those of the settings that a file lacks. */
  readonly refusesErasingResets?: boolean
  /** By topic, for the factors that the caller changes first. */
  readonly replicationFactors?: ReadonlyMap<string, number>
}

export interface ConfigEvidence {
  /** Their values have no units. */
  readonly resources: readonly DescribedResource[]
  readonly impact: ConfigImpact
  readonly validation: Validation
}

/** The steps have one entry for each resource of the input, with secrets hidden. The result has the stored values. */
export const alterConfigsChange: Change<
  ConfigAlteration,
  ConfigEvidence,
  readonly ResourceSettings[],
  readonly (NamedOutcome & Pick<ResourceSettings, 'configs'>)[]
> = {
  async read(client, input, isShown) {
    const resources = await describeResources(client, input.resources.map(expanded), input)
    if (!isShown && input.refusesErasingResets !== true)
      return { resources, impact: NO_IMPACT, validation: NOT_VALIDATED }
    const [impact, validation] = await Promise.all([
      readImpact(client, resources),
      validateBatches(resourceBatches(resources), (batch) => send(client, batch, VALIDATE_ONLY)),
    ])
    return { resources, impact, validation }
  },

  plan({ force, refusesErasingResets, replicationFactors }, { resources, impact, validation }) {
    const { losses, readers } = impact
    const unknownKeys = resources
      .filter((resource) => isBroker(resource) && force !== true)
      .flatMap(({ configs, settings }) =>
        unknownKeyRefusals(
          Object.keys(configs).filter((key) => configs[key] !== null),
          settings ?? [],
        ),
      )
    const unread = resources.filter(({ settings }) => settings === null)
    const effects = [
      ...resources.flatMap((resource) => effectsOf(resource, impact, replicationFactors?.get(resource.name))),
      ...lossEffects(losses),
      ...unreadEffects(readers, erasuresOf(losses), true),
      ...losses.flatMap(({ topic }) => readerEffects(readers, topic)).slice(0, READERS_NAMED_MAX),
    ]
    const isRejected = validation.rejected.length === resources.length
    return {
      summary: `Change the settings of ${resources.length === 1 ? resourceText(resources[0]!) : `${resources.length} resources`}`,
      targets: resources.map(targetOf),
      effects: isRejected ? [] : effects,
      unknown: [
        ...(isRejected ? [] : unread).map((one) => `The current settings of ${resourceText(one)} could not be read.`),
        ...impact.unknown,
        ...uncountedTexts(losses.flatMap(({ counts }) => counts)),
        ...readers.unknown,
        ...validation.unknown,
      ],
      refusals: [
        ...unknownKeys,
        ...validation.rejected.map((one) => rejectionOf('change the settings of', one)),
        ...(refusesErasingResets === true ? resources.flatMap((one) => erasingResetRefusals(one, impact)) : []),
      ],
      steps: resources.map(withoutSecrets),
    }
  },

  apply(client, steps, input) {
    const resources = steps.map((step, index) => (isBroker(step) ? expanded(input.resources[index]!) : step))
    return sendBatches(resourceBatches(resources), input, 'Failed to change the settings of', (batch, options) =>
      send(client, batch, options),
    )
  },
}

function expanded(resource: ResourceSettings): ResourceSettings {
  return { ...resource, configs: expandedSettings(resource.configs) }
}

function withoutSecrets({ type, name, configs }: ResourceSettings): ResourceSettings {
  const entries = Object.entries(configs).map(([key, value]) => [
    key,
    value !== null && isBroker({ type }) && isSecretBrokerKey(key) ? HIDDEN : value,
  ])
  return { type, name, configs: Object.fromEntries(entries) as ResourceSettings['configs'] }
}

/** Each broker validates its own settings. */
function resourceBatches(resources: readonly ResourceSettings[]): readonly (readonly ResourceSettings[])[] {
  return [
    ...resources.filter(isBroker).map((broker) => [broker]),
    ...batchesOf(resources.filter((one) => !isBroker(one))),
  ]
}

async function send(client: KafkaClient, batch: readonly ResourceSettings[], options: { readonly timeoutMs?: number }) {
  const wanted = batch.map(({ type, name, configs }) => ({ type, name, changes: Object.entries(configs) }))
  return (await alterManyConfigs(client, wanted, options)).map(({ resourceType, resourceName, ...outcome }) => {
    const resource = batch.find(({ type, name }) => type === resourceType && name === resourceName)!
    return { ...outcome, name: resourceText(resource), configs: resource.configs }
  })
}

/** The ID includes the current values, because the effects depend on them. */
function targetOf(resource: DescribedResource): Target {
  const { topicId, configs, settings } = resource
  const relevant = (settings ?? []).filter(({ name }) => !isBroker(resource) || name in configs)
  const values = relevant.map(({ name, value }) => `${name}=${value ?? ''}`).toSorted()
  return { ...typeAndName(resource), id: [topicId, ...values].join(' ').trim() }
}

function typeAndName(resource: ConfigResource): Pick<Target, 'type' | 'name'> {
  if (isBroker(resource)) return { type: 'broker', name: resource.name || 'default' }
  return { type: sourceOf(resource) === SOURCE.topic ? 'topic' : 'group', name: resource.name }
}

function effectsOf(resource: DescribedResource, impact: ConfigImpact, newFactor?: number): readonly Effect[] {
  const factor = resource.replicationFactor === null ? null : (newFactor ?? resource.replicationFactor)
  const [subject, source] = [resourceText(resource), sourceOf(resource)]
  return Object.entries(withoutSecrets(resource).configs).flatMap(([key, value]): readonly Effect[] => {
    const setting = resource.settings?.find(({ name }) => name === key)
    const before = setting?.value ?? null
    const isSet = setting?.configSource === source || setting?.synonyms.some((one) => one.source === source) === true
    const isUnchanged = value === null ? !isSet : setting?.configSource === source && before === value
    if (resource.settings !== null && isUnchanged) return []
    const after = value ?? valueAfter(setting, source, null)
    const [verb, to] =
      value === null
        ? ['Resets', after === null ? 'its default' : `its default, ${shown(key, after)}`]
        : ['Sets', shown(key, value)]
    const text = `${verb} ${key} of ${subject}${before === null ? '' : ` from ${shown(key, before)}`} to ${to}.`
    const risk = riskOf(resource, key, [before, after], impact)
    return [
      { kind: 'changes', text },
      ...(risk === null ? [] : [risk]),
      ...minIsrEffects(resource.name, { [key]: value }, factor),
    ]
  })
}

function shown(key: string, value: string): string {
  const format = key.endsWith('.ms') ? formatDuration : key.endsWith('.bytes') ? formatBytes : null
  const amount = Number(value)
  if (format !== null && amount >= 1_000 && Number.isSafeInteger(amount)) return `${value} (${format(amount)})`
  return value === '' ? 'an empty value' : value
}
