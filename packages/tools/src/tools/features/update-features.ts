import { BrokerError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import type { UpdateFeaturesResponse } from '@kavka/protocol'
import { messageOf } from '../../errors/java-exception.ts'
import { defaultFeatureLevel, featureLevels } from '../../features/feature-versions.ts'
import { metadataVersionLevel, unknownMetadataVersion } from '../../features/metadata-versions.ts'
import type { ParsedCommand } from '../../subcommands/parse-command.ts'
import { fail } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'

const upgradeTypes = { upgrade: 1, safeDowngrade: 2, unsafeDowngrade: 3 } as const

/** `upgrade`, `downgrade` and `disable`. */
export async function updateFeatures(client: KafkaClient, command: ParsedCommand, terminal: Terminal): Promise<void> {
  const action = command.subcommand
  const levels =
    action === 'disable' ? new Map(command.texts('feature').map((name) => [name, 0])) : wantedLevels(command, terminal)
  if (levels.size === 0) fail(`You must specify at least one feature to ${action}`)
  const isDryRun = command.flag('dry_run')
  const upgradeType =
    action === 'upgrade'
      ? upgradeTypes.upgrade
      : command.flag('unsafe')
        ? upgradeTypes.unsafeDowngrade
        : upgradeTypes.safeDowngrade
  const errors = await send(client, levels, upgradeType, isDryRun)
  const sorted = [...levels].toSorted(([a], [b]) => (a < b ? -1 : 1))
  for (const [feature, level] of sorted) {
    const error = errors(feature)
    if (error === undefined) {
      terminal.out(
        `${feature} ${isDryRun ? 'can be' : 'was'} ${action === 'disable' ? 'disabled' : `${action}d to ${level}`}.\n`,
      )
    } else {
      terminal.out(
        `${isDryRun ? 'Can' : 'Could'} not ${action} ${feature}${action === 'disable' ? '' : ` to ${level}`}. ${error}\n`,
      )
    }
  }
  const failed = sorted.filter(([feature]) => errors(feature) !== undefined).length
  if (failed > 0) fail(`${failed} out of ${levels.size} operation(s) failed.`)
}

/**
 * Returns a lookup of each feature's error. Older clusters return per-feature errors; newer ones return one top-level
 * error.
 */
async function send(
  client: KafkaClient,
  levels: ReadonlyMap<string, number>,
  upgradeType: number,
  validateOnly: boolean,
): Promise<(feature: string) => string | undefined> {
  let answer: UpdateFeaturesResponse
  try {
    answer = await client.toController('UpdateFeatures', (version) => ({
      timeoutMs: client.config.requestTimeoutMs,
      featureUpdates: [...levels].map(([feature, maxVersionLevel]) => ({
        feature,
        maxVersionLevel,
        ...(version === 0 ? { allowDowngrade: upgradeType !== upgradeTypes.upgrade } : { upgradeType }),
      })),
      ...(version === 0 ? {} : { validateOnly }),
    }))
  } catch (error) {
    if (error instanceof BrokerError) return () => messageOf(error)
    throw error
  }
  const refused = answer.results.filter(({ errorCode }) => errorCode !== 0)
  const byFeature = new Map(
    refused.map((one) => [one.feature, messageOf(new BrokerError(one.errorCode, one.errorMessage))]),
  )
  return (feature) => byFeature.get(feature)
}

function wantedLevels(command: ParsedCommand, terminal: Terminal): Map<string, number> {
  const [release, metadata, settings] = [
    command.text('release_version'),
    command.text('metadata'),
    command.texts('feature'),
  ]
  if (release !== undefined) {
    if (metadata !== undefined || settings.length > 0)
      fail('Can not specify `release-version` with other feature flags.')
    const level = metadataLevel(release)
    const others = Object.keys(featureLevels).map((feature) => [feature, defaultFeatureLevel(feature, level)] as const)
    return new Map([
      ['metadata.version', level],
      ...others.filter(([, one]) => command.subcommand !== 'upgrade' || one > 0),
    ])
  }
  const levels = new Map<string, number>()
  if (metadata !== undefined) {
    terminal.out(' `metadata` flag is deprecated and may be removed in a future release.\n')
    levels.set('metadata.version', metadataLevel(metadata))
  }
  for (const setting of settings) {
    const [, name, level] =
      /^([^=]*)=([^]*)$/.exec(setting) ?? fail(`Can't parse feature=level string ${setting}: equals sign not found.`)
    if (!/^[-+]?\d{1,5}$/.test(level!.trim()))
      fail(`Can't parse feature=level string ${setting}: unable to parse ${level!.trim()} as a short.`)
    if (levels.has(name!.trim())) fail(`Feature ${name!.trim()} was specified more than once.`)
    levels.set(name!.trim(), Number(level))
  }
  return levels
}

function metadataLevel(text: string): number {
  return metadataVersionLevel(text, true) ?? fail(unknownMetadataVersion(text, true))
}
