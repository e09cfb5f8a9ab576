/** The resources that the files of `kavka apply` declare, without short forms and units. */
import type { Acl, QuotaEntity } from '@kavka/client'
import type { SchemaType } from '@kavka/schemas'
import type { Entry, Located } from './file/shape.ts'

export const DLQ_TOPIC = 'errors.deadletterqueue.topic.name'
export const DLQ_ENABLE = 'errors.deadletterqueue.group.enable'

export type Settings = readonly Entry<string>[]

export interface DeclaredTopic extends Located {
  readonly name: string
  /** Without it, a new topic gets the cluster's default, and an existing topic keeps its value. */
  readonly partitions?: (Located & { readonly count: number }) | undefined
  readonly replicas?: (Located & { readonly count: number }) | undefined
  readonly config: Settings
  readonly isDeleted: boolean
}

export interface DeclaredSchema extends Located {
  readonly name: string
  /** Invariant: at most one of `file` and `schema` is set. */
  readonly file?: string | undefined
  readonly schema?: string | undefined
  readonly type?: SchemaType | undefined
  readonly compatibility?: string | undefined
  readonly references: readonly Entry<{ readonly subject: string; readonly version?: number | undefined }>[]
}

export interface DeclaredQueue extends Located {
  readonly name: string
  readonly deadLetterTopic?: string | undefined
  /** Includes the settings that `deadLetterTopic` stands for. */
  readonly config: Settings
}

/** A variable or a file may be missing in a development cluster, so the planner decides about `problem`. */
export type Password = Located & ({ readonly value: string } | { readonly problem: string })

export interface DeclaredUser extends Located {
  /** With its type, such as `User:shop`. */
  readonly principal: string
  /** Null for a principal of another type, which has no credentials and no quota. */
  readonly name: string | null
  readonly password?: Password | undefined
  /** All ACLs of the principal. */
  readonly acls: readonly Acl[]
  readonly isDeleted: boolean
}

export interface DeclaredQuota extends Located {
  readonly entity: QuotaEntity
  /** All quotas of the entity. */
  readonly values: Readonly<Record<string, number>>
}

export interface Declaration {
  readonly paths: readonly string[]
  readonly topics: readonly DeclaredTopic[]
  readonly schemas: readonly DeclaredSchema[]
  readonly queues: readonly DeclaredQueue[]
  readonly users: readonly DeclaredUser[]
  /** Includes one for each user. */
  readonly quotas: readonly DeclaredQuota[]
}
