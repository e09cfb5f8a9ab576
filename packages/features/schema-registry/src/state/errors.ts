/** Confluent's error codes. The first three digits of a code are its HTTP status. */
import { failure } from '@kavka/kernel'
import type { RegistryError, RegistryResult } from '../schema-registry.ts'

export const RegistryCode = {
  BAD_REQUEST: 400,
  DENIED: 40301,
  SUBJECT_NOT_FOUND: 40401,
  VERSION_NOT_FOUND: 40402,
  SCHEMA_NOT_FOUND: 40403,
  SUBJECT_SOFT_DELETED: 40404,
  SUBJECT_NOT_SOFT_DELETED: 40405,
  VERSION_SOFT_DELETED: 40406,
  VERSION_NOT_SOFT_DELETED: 40407,
  CONFIG_NOT_FOUND: 40408,
  MODE_NOT_FOUND: 40409,
  INCOMPATIBLE: 40901,
  INVALID_SCHEMA: 42201,
  INVALID_VERSION: 42202,
  INVALID_COMPATIBILITY: 42203,
  INVALID_MODE: 42204,
  NOT_PERMITTED: 42205,
  STILL_REFERENCED: 42206,
  INVALID_SUBJECT: 42208,
  TOO_LARGE: 42209,
  INVALID_RULES: 42210,
  CONTEXT_NOT_EMPTY: 42211,
  TOO_MANY_WRITES: 42901,
  STORE_FAILED: 50001,
  TIMED_OUT: 50002,
  FORWARDING_FAILED: 50003,
  NO_LEADER: 50004,
} as const

export function rejected(name: keyof typeof RegistryCode, message: string): RegistryResult<never> {
  return failure({ code: RegistryCode[name], message })
}

export function statusOf({ code }: RegistryError): number {
  return Number(String(code).slice(0, 3))
}

export function subjectNotFound(subject: string): RegistryResult<never> {
  return rejected('SUBJECT_NOT_FOUND', `Subject '${subject}' not found.`)
}

export function versionNotFound(version: number | 'latest'): RegistryResult<never> {
  return rejected('VERSION_NOT_FOUND', `Version ${version} not found.`)
}

export function schemaNotFound(idOrGuid?: number | string): RegistryResult<never> {
  return rejected('SCHEMA_NOT_FOUND', idOrGuid === undefined ? 'Schema not found' : `Schema ${idOrGuid} not found`)
}
