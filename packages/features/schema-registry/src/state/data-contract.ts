/** Metadata and rule sets. The registry stores, merges and returns them; clients run the rules. */
import { quotable } from '@kavka/http'
import * as z from 'zod'

const byKey = ([one]: readonly [string, unknown], [other]: readonly [string, unknown]): number => (one < other ? -1 : 1)

function sortedRecord<Value>(value: z.ZodType<Value>): z.ZodType<Record<string, Value>> {
  return z.record(z.string(), value).transform((record) => Object.fromEntries(Object.entries(record).sort(byKey)))
}

/** Clients send null for a field that they do not set. */
export function optional<Value>(value: z.ZodType<Value>): z.ZodOptional<z.ZodType<Value | undefined>> {
  return value
    .nullable()
    .transform((given) => given ?? undefined)
    .optional()
}

export const flag = optional(quotable(z.boolean()))
export const int32 = quotable(z.int32())

const names = z.array(z.string()).transform((given) => [...new Set(given)].sort())
const scalar = z.union([z.string(), z.number(), z.boolean()]).transform(String)

export const metadataSchema = z.object({
  tags: optional(sortedRecord(names)),
  properties: optional(sortedRecord(scalar)),
  sensitive: optional(names),
})

const ruleSchema = z.object({
  name: z.string(),
  doc: optional(z.string()),
  kind: optional(z.string()).transform((kind) => kind ?? 'TRANSFORM'),
  mode: optional(z.string()).transform((mode) => mode ?? 'WRITEREAD'),
  type: optional(z.string()),
  tags: optional(names),
  params: optional(sortedRecord(scalar)),
  expr: optional(z.string()),
  onSuccess: optional(z.string()),
  onFailure: optional(z.string()),
  disabled: flag.transform((disabled) => disabled ?? false),
})

export const ruleSetSchema = z.object({
  migrationRules: optional(z.array(ruleSchema)),
  domainRules: optional(z.array(ruleSchema)),
  encodingRules: optional(z.array(ruleSchema)),
  enableAt: optional(z.string()),
})

export type Metadata = z.infer<typeof metadataSchema>
export type Rule = z.infer<typeof ruleSchema>
export type RuleSet = z.infer<typeof ruleSetSchema>

export const RULE_LISTS = ['migrationRules', 'domainRules', 'encodingRules'] as const
const MIGRATION_MODES = ['UPGRADE', 'DOWNGRADE', 'UPDOWN']
const DATA_MODES = ['WRITE', 'READ', 'WRITEREAD']

export function rulesOf(ruleSet: RuleSet | undefined): Rule[] {
  return RULE_LISTS.flatMap((list) => ruleSet?.[list] ?? [])
}

/** Returns null for a valid rule set. */
export function ruleSetProblem(ruleSet: RuleSet | undefined): string | null {
  for (const list of RULE_LISTS) {
    const modes = list === 'migrationRules' ? MIGRATION_MODES : DATA_MODES
    const seen = new Set<string>()
    for (const { name, kind, mode, type } of ruleSet?.[list] ?? []) {
      if (name === '') return `A rule in ${list} has an empty name`
      if (seen.has(name)) return `${list} has two rules named '${name}'`
      if (kind !== 'TRANSFORM' && kind !== 'CONDITION')
        return `The kind of rule '${name}' must be TRANSFORM or CONDITION`
      if (!modes.includes(mode)) return `The mode of rule '${name}' in ${list} must be one of ${modes.join(', ')}`
      if (type === undefined || type === '') return `Rule '${name}' has no type`
      seen.add(name)
    }
  }
  return null
}

/** Later layers override earlier ones. */
export function mergeMetadata(...layers: readonly (Metadata | undefined)[]): Metadata | undefined {
  const given = layers.filter((layer) => layer !== undefined)
  if (given.length <= 1) return given[0]
  const tags = given.flatMap((layer) => Object.entries(layer.tags ?? {}))
  const properties = given.flatMap((layer) => Object.entries(layer.properties ?? {}))
  const sensitive = given.flatMap((layer) => layer.sensitive ?? [])
  return metadataSchema.parse({
    tags: tags.length === 0 ? null : Object.fromEntries(tags),
    properties: properties.length === 0 ? null : Object.fromEntries(properties),
    sensitive: sensitive.length === 0 ? null : sensitive,
  })
}

/** A rule of a later layer replaces the rule with the same name. */
export function mergeRuleSets(...layers: readonly (RuleSet | undefined)[]): RuleSet | undefined {
  const given = layers.filter((layer) => layer !== undefined)
  if (given.length <= 1) return given[0]
  const merged = RULE_LISTS.map((list) => {
    const rules = given.flatMap((layer) => layer[list] ?? [])
    const last = new Map(rules.map((rule) => [rule.name, rule]))
    return [list, rules.length === 0 ? null : rules.filter((rule) => last.get(rule.name) === rule)]
  })
  const enableAt = given.findLast((layer) => layer.enableAt !== undefined)?.enableAt
  return ruleSetSchema.parse({ ...Object.fromEntries(merged), enableAt })
}
