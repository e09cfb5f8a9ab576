import { Exit, fail } from '../tool.ts'
import type { Terminal } from '../tool.ts'
import { defaultFeatureLevel, featureLevels } from './feature-versions.ts'
import {
  METADATA_VERSION_LATEST,
  metadataVersionLevel,
  metadataVersionName,
  unknownMetadataVersion,
} from './metadata-versions.ts'

/**
 * The `version-mapping` subcommand of `kafka-storage` and `kafka-features`: prints the default feature levels of a
 * release.
 */
export function printVersionMapping(release: string | undefined, { out }: Terminal): void {
  const name = release ?? metadataVersionName(METADATA_VERSION_LATEST)!
  const level = metadataVersionLevel(name, true)
  if (level === undefined) throw new Exit(1, `${unknownMetadataVersion(name, true)}\n`)
  out(`metadata.version=${level} (${name})\n`)
  for (const feature of Object.keys(featureLevels)) out(`${feature}=${defaultFeatureLevel(feature, level)}\n`)
}

/** The `feature-dependencies` subcommand: prints the dependencies of each `feature=level`. */
export function printFeatureDependencies(settings: readonly string[], { out }: Terminal): void {
  for (const setting of settings) {
    const equals = setting.indexOf('=')
    if (equals < 0)
      fail(`Invalid feature format: ${setting}. Expected format: 'feature=version' (e.g. 'group.version=1')`)
    const [feature, levelText] = [setting.slice(0, equals).trim(), setting.slice(equals + 1).trim()]
    if (!/^[-+]?\d{1,5}$/.test(levelText)) fail(`Invalid version format: ${levelText} for feature ${feature}`)
    out(describeDependencies(feature, Number(levelText)))
  }
}

function describeDependencies(feature: string, level: number): string {
  if (feature === 'metadata.version') {
    const name = metadataVersionName(level) ?? fail(`Unknown metadata.version ${level}`)
    return `metadata.version=${level} (${name}) has no dependencies.\n`
  }
  const levels = featureLevels[feature] ?? fail(`Unknown feature: ${feature}`)
  const { needs = {} } = levels[level] ?? fail(`Feature level ${level} is not supported for feature ${feature}`)
  const needed = Object.entries(needs).map(
    ([name, least]) => `    ${name}=${least}${name === 'metadata.version' ? ` (${metadataVersionName(least)})` : ''}\n`,
  )
  return needed.length === 0
    ? `${feature}=${level} has no dependencies.\n`
    : `${feature}=${level} requires:\n${needed.join('')}`
}
