import * as z from 'zod'
import { int32, resourceName } from './fields.ts'

export const schemaType = z.enum(['AVRO', 'PROTOBUF', 'JSON'])

const versionSummary = z.object({ subject: z.string(), version: z.number(), id: z.number(), schemaType })
const subjectList = z.object({
  /** False if this node does not run the schema registry. */
  enabled: z.boolean(),
  /** The latest version of each subject. */
  subjects: z.array(versionSummary),
})
const reference = z.object({ name: z.string(), subject: z.string(), version: z.int() })
const subjectDetail = versionSummary.extend({
  versions: z.array(z.number()),
  compatibilityLevel: z.string().nullable(),
  guid: z.string(),
  /** JSON is indented. */
  text: z.string(),
  references: z.array(reference),
  messages: z.array(z.string()).describe('The full names of the messages of a Protobuf schema'),
})
const newSchema = z.object({ schemaType, text: z.string().min(1), references: z.array(reference).optional() })
const schemaCheck = z.object({
  existingVersion: z.number().nullable().describe('The version of the subject that already has this schema'),
  problems: z.array(z.string()).describe("Empty if the schema satisfies the subject's compatibility level"),
  warnings: z.array(z.string()),
})

const finding = z.object({ rule: z.string(), path: z.string(), message: z.string(), remedy: z.string() })
/** Null if the versions have different schema types, or if one of them is invalid. */
const compatibility = z.object({ incompatibilities: z.array(finding), warnings: z.array(finding) }).nullable()
const schemaDiff = z.object({
  lines: z.array(z.object({ change: z.enum(['same', 'removed', 'added']), text: z.string() })),
  backward: compatibility.describe('Whether version `to` reads data written with version `from`'),
  forward: compatibility.describe('Whether version `from` reads data written with version `to`'),
})

const params = z.object({ subject: resourceName })
const version = z.coerce.number().pipe(int32)

export const listSubjects = {
  method: 'GET',
  path: '/schemas',
  summary: 'List the subjects of the schema registry',
  response: subjectList,
} as const
export const getSubject = {
  method: 'GET',
  path: '/schemas/:subject',
  summary: 'Read a version of a subject, by default the latest',
  params,
  query: z.object({ version: version.optional() }),
  response: subjectDetail,
} as const
export const checkSchema = {
  method: 'POST',
  path: '/schemas/:subject/check',
  summary: 'Check whether a subject would accept a schema',
  writes: false,
  params,
  body: newSchema,
  response: schemaCheck,
} as const
export const registerSchema = {
  method: 'POST',
  path: '/schemas/:subject/versions',
  summary: 'Register a schema, or find the version that has it',
  params,
  body: newSchema,
  response: versionSummary,
} as const
export const diffVersions = {
  method: 'GET',
  path: '/schemas/:subject/diff',
  summary: 'Compare two versions of a subject',
  params,
  query: z.object({ from: version, to: version }),
  response: schemaDiff,
} as const

export type SubjectList = z.infer<typeof subjectList>
export type SubjectDetail = z.infer<typeof subjectDetail>
export type SchemaDiff = z.infer<typeof schemaDiff>
export type VersionSummary = z.infer<typeof versionSummary>
export type NewSchema = z.infer<typeof newSchema>
