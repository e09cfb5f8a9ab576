/**
 * Resolves `${file:/path:key}`, `${directory:/path:name}` and `${env:NAME}` with the providers listed in
 * `config.providers` (KIP-297, 421, 635, 887). Kafka's built-in providers are recognized by name; no class is loaded.
 * Use this only for local files written by the operator, never for values set by clients (CVE-2024-31141).
 */
import { join, resolve, sep } from 'node:path'
import { failure, success } from '../result.ts'
import type { Result } from '../result.ts'
import { commaList } from './comma-list.ts'
import type { ConfigError } from './config-error.ts'
import { parseProperties } from './properties-file.ts'
import { readPropertiesText, readTextFile } from './text-encoding.ts'

/** Returns the value, or throws if it cannot be resolved. */
type LookUp = (path: string, key: string) => string
type Environment = Readonly<Record<string, string | undefined>>
type Parameters = (name: string) => string | undefined

const PACKAGE = 'org.apache.kafka.common.config.provider.'
const PREFIX = 'config.providers'
/** Matches `${provider:path:key}`. The path is optional. */
const VARIABLE = /\$\{([^}:]*):(?:([^}:]*):)?([^}]*)\}/g

const providers: Readonly<Record<string, (parameters: Parameters, environment: Environment) => LookUp>> = {
  FileConfigProvider: (parameters) => (path, key) =>
    found(
      parseProperties(readPropertiesText(allowedPath(path, parameters))).get(key),
      `${path} does not contain the key ${key}`,
    ),
  DirectoryConfigProvider: (parameters) => (path, key) => readTextFile(allowedPath(join(path, key), parameters)),
  EnvVarConfigProvider: (parameters, environment) => (_, name) => {
    const allowed = parameters('allowlist.pattern')
    if (allowed !== undefined && !new RegExp(`^(?:${allowed})$`).test(name))
      throw new Error(`allowlist.pattern=${allowed} does not match ${name}`)
    return found(environment[name], `environment variable ${name} is not set`)
  },
}

/** Returns the properties with all variables resolved and the `config.providers` keys removed. */
export function withProvidedValues(
  properties: ReadonlyMap<string, string>,
  environment: Environment,
): Result<ReadonlyMap<string, string>, readonly ConfigError[]> {
  if (!properties.has(PREFIX)) return success(properties)
  const names = commaList(properties.get(PREFIX))
  const lookUps = new Map(names.map((name) => [name, lookUpOf(name, properties, environment)]))
  const errors: ConfigError[] = []
  const provided = Array.from(properties, ([key, text]) => {
    const value = text.replaceAll(VARIABLE, (variable, name: string, path: string | undefined, wanted: string) => {
      try {
        return lookUps.get(name)?.(path ?? '', wanted) ?? variable
      } catch (error) {
        errors.push({ key, value: null, problem: `cannot resolve ${variable}: ${(error as Error).message}` })
        return variable
      }
    })
    return [key, value] as const
  })
  if (errors.length > 0) return failure(errors)
  return success(new Map(provided.filter(([key]) => key !== PREFIX && !key.startsWith(`${PREFIX}.`))))
}

function lookUpOf(name: string, properties: ReadonlyMap<string, string>, environment: Environment): LookUp {
  const key = `${PREFIX}.${name}.class`
  const className = properties.get(key) ?? ''
  const provider = className.startsWith(PACKAGE) ? providers[className.slice(PACKAGE.length)] : undefined
  if (provider !== undefined)
    return provider((parameter) => properties.get(`${PREFIX}.${name}.param.${parameter}`), environment)
  return () => {
    throw new Error(
      `${key} must be one of ${Object.keys(providers)
        .map((known) => PACKAGE + known)
        .join(', ')}`,
    )
  }
}

function allowedPath(path: string, parameters: Parameters): string {
  const allowed = parameters('allowed.paths')
    ?.split(',')
    .map((directory) => resolve(directory.trim()))
  const isAllowed =
    allowed?.some((directory) => resolve(path) === directory || resolve(path).startsWith(directory + sep)) ?? true
  if (!isAllowed) throw new Error(`allowed.paths does not include ${path}`)
  return path
}

function found(value: string | undefined, problem: string): string {
  if (value === undefined) throw new Error(problem)
  return value
}
