/** The registry's interface for code in the same node: validation in the broker, the REST proxy and the console. */
import type { Result } from '@kavka/kernel'
import type { Schema, SchemaType } from '@kavka/schemas'

/** `code` is Confluent's `error_code`. Its first three digits are the HTTP status. */
export interface RegistryError {
  readonly code: number
  readonly message: string
}

export type RegistryResult<Value> = Result<Value, RegistryError>

export interface SchemaReference {
  readonly name: string
  readonly subject: string
  readonly version: number
}

/** A schema as a client submits it. */
export interface SchemaInput {
  readonly schemaType: SchemaType
  readonly schema: string
  readonly references?: readonly SchemaReference[]
}

export interface ParsedSchema {
  readonly id: number
  readonly guid: string
  readonly schema: Schema
}

export interface SubjectVersion {
  /** Outside the default context, the name has the form `:.context:name`. */
  readonly subject: string
  readonly version: number
  readonly id: number
  readonly guid: string
  readonly schemaType: SchemaType
  /** The stored text. */
  readonly text: string
  readonly references: readonly SchemaReference[]
  readonly isDeleted: boolean
  /** Parses the text once. This fails only for an imported schema that is invalid or has lost a reference. */
  parse(): Promise<RegistryResult<Schema>>
}

export interface RegistryCaller {
  readonly principal: { readonly name: string }
  /** The client's IP address. */
  readonly host: string
}

/** Operations that check the caller's ACLs. Each sees every write that was acknowledged before the call. */
export interface CallerRegistry {
  /** The subjects that the caller may read, sorted. */
  subjects(): Promise<RegistryResult<readonly string[]>>
  versions(subject: string): Promise<RegistryResult<readonly number[]>>
  version(
    subject: string,
    version: number | 'latest',
    includesDeleted?: boolean,
  ): Promise<RegistryResult<SubjectVersion>>
  /** The effective compatibility level, such as `BACKWARD`. */
  compatibilityLevel(subject: string): Promise<RegistryResult<string>>
  /** The caller must be allowed to read a subject that has the schema. `subject` selects the context. */
  schemaById(id: number, subject?: string): Promise<RegistryResult<ParsedSchema>>
  schemaByGuid(guid: string): Promise<RegistryResult<ParsedSchema>>
  /** Finds the version of the subject, live or soft-deleted, that has this ID. */
  versionWithId(subject: string, id: number): Promise<RegistryResult<SubjectVersion>>
  /** Finds the version of the subject that has this schema. */
  lookUp(subject: string, input: SchemaInput): Promise<RegistryResult<SubjectVersion>>
  /** Makes the check of a registration, without registering. */
  checkCompatibility(
    subject: string,
    input: SchemaInput,
  ): Promise<RegistryResult<{ readonly problems: readonly string[]; readonly warnings: readonly string[] }>>
  /** Returns the existing version if the subject already has this schema. */
  register(subject: string, input: SchemaInput): Promise<RegistryResult<SubjectVersion>>
}

/**
 * The synchronous methods read this node's memory and check no ACLs. After a miss, call `catchUp` and try once more.
 */
export interface SchemaRegistry {
  /** Returns null for an unknown ID. `subject` selects the context. */
  knownById(id: number, subject?: string): RegistryResult<ParsedSchema> | null
  knownByGuid(guid: string): RegistryResult<ParsedSchema> | null
  /** Whether `knownById` or `knownByGuid` could block the event loop, because `parse` has not prepared the schema. */
  isSlowToParse(idOrGuid: number | string, subject?: string): boolean
  /** Parses a known schema in time slices. Never rejects. */
  parse(idOrGuid: number | string): Promise<void>
  /** Whether a version of the subject, live or soft-deleted, has this ID (a number) or guid (a string). */
  isRegistered(idOrGuid: number | string, subject: string): boolean
  /** Changes whenever this node applies a record, so that callers can cache what they derive. */
  readonly revision: number
  /** Applies every write that was acknowledged before the call. Concurrent calls share requests. Never rejects. */
  catchUp(): Promise<RegistryResult<void>>
  /** Catches up, and describes the first records of the topic that were skipped, doubtful or in conflict. */
  problems(): Promise<readonly string[]>
  as(caller: RegistryCaller): CallerRegistry
}
