/** The effective config and mode. A subject inherits from its context, and a context inherits from `:.__GLOBAL:`. */
import type { CompatibilityLevel, Config, Mode } from './records.ts'
import type { RegistryState } from './registry-state.ts'
import { contextOf, GLOBAL_CONTEXT, qualified } from './subject-name.ts'

export type EffectiveConfig = Config & { readonly compatibilityLevel: CompatibilityLevel }

/** From the most specific scope to the least specific one. */
function scopesOf(subject: string): string[] {
  return [subject, qualified('', contextOf(subject)), qualified('', GLOBAL_CONTEXT)]
}

export function effectiveConfig({ configs }: RegistryState, subject: string): EffectiveConfig {
  const fields = scopesOf(subject)
    .toReversed()
    .flatMap((scope) => Object.entries(configs.get(scope) ?? {}))
    .filter(([, value]) => value !== undefined)
  return { compatibilityLevel: 'BACKWARD', ...Object.fromEntries(fields), alias: configs.get(subject)?.alias }
}

export function effectiveMode({ modes }: RegistryState, subject: string): Mode {
  const set = scopesOf(subject).flatMap((scope) => modes.get(scope) ?? [])
  return set.includes('READONLY_OVERRIDE') ? 'READONLY_OVERRIDE' : (set[0] ?? 'READWRITE')
}

/** The subject that a name stands for. An alias of an alias is not followed. */
export function resolveAlias({ configs }: RegistryState, subject: string): string {
  const alias = configs.get(subject)?.alias
  return alias === undefined || alias === '' ? subject : qualified(alias, contextOf(subject))
}
