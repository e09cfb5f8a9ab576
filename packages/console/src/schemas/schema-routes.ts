/** Browses and registers schemas. The registry checks the caller's ACLs on each subject. */
import { route } from '@kavka/http'
import type { Route } from '@kavka/http'
import { inSlices } from '@kavka/kernel'
import type { SchemaInput, SubjectVersion } from '@kavka/schema-registry'
import { changeRoutes } from '../admin/change-routes.ts'
import type { ConsoleNode } from '../console-node.ts'
import * as contract from '../contracts/schemas.ts'
import { enabledRegistryAccess, registryAccess, valueOf } from './caller-registry.ts'
import { checkSchema, registerSchemaChange } from './register-change.ts'

function summaryOf({ subject, version, id, schemaType }: SubjectVersion): contract.SubjectList['subjects'][number] {
  return { subject, version, id, schemaType }
}

function inputOf({ schemaType, text, references = [] }: contract.NewSchema): SchemaInput {
  return { schemaType, schema: text, references }
}

async function compatibilityOf(
  { scheduler }: ConsoleNode,
  reader: SubjectVersion,
  writer: SubjectVersion,
): Promise<contract.SchemaDiff['backward']> {
  const [reading, writing] = [await reader.parse(), await writer.parse()]
  if (!reading.ok || !writing.ok || reader.schemaType !== writer.schemaType) return null
  const { incompatibilities, warnings } = await inSlices(scheduler, reading.value.checkReadsInSteps(writing.value))
  return { incompatibilities: [...incompatibilities], warnings: [...warnings] }
}

function registrationRoutes(node: ConsoleNode): readonly Route[] {
  return changeRoutes({
    ...contract.registerSchema,
    change: registerSchemaChange,
    inputOf: (context) => ({
      subject: context.params.subject,
      schema: inputOf(context.body),
      registry: async () => (await enabledRegistryAccess(node, context)).asCaller,
    }),
    responseOf: summaryOf,
  })
}

export function schemaRoutes(node: ConsoleNode): readonly Route[] {
  return [
    route({
      ...contract.listSubjects,
      handle: async (context) => {
        const asCaller = (await registryAccess(node, context))?.asCaller
        if (asCaller === undefined) return { enabled: false, subjects: [] }
        const names = valueOf(await asCaller.subjects())
        const latest = await Promise.all(names.map((name) => asCaller.version(name, 'latest')))
        // A subject can be deleted between the two reads.
        const found = latest.filter((each) => each.ok || each.error.code >= 50_000).map(valueOf)
        return { enabled: true, subjects: found.map(summaryOf) }
      },
    }),
    route({
      ...contract.getSubject,
      handle: async (context) => {
        const { asCaller, formats } = await enabledRegistryAccess(node, context)
        const { subject } = context.params
        const found = valueOf(await asCaller.version(subject, context.query.version ?? 'latest'))
        const [versions, level] = await Promise.all([asCaller.versions(subject), asCaller.compatibilityLevel(subject)])
        const parsed = await found.parse()
        return {
          ...summaryOf(found),
          versions: [...valueOf(versions)],
          compatibilityLevel: level.ok ? level.value : null,
          guid: found.guid,
          text: await inSlices(node.scheduler, formats.readableTextInSteps(found.schemaType, found.text)),
          references: [...found.references],
          messages: parsed.ok ? [...formats.protobufMessages(parsed.value).keys()] : [],
        }
      },
    }),
    route({
      ...contract.checkSchema,
      handle: async (context) => {
        const { asCaller } = await enabledRegistryAccess(node, context)
        const { version, problems, warnings } = await checkSchema(
          asCaller,
          context.params.subject,
          inputOf(context.body),
        )
        return { existingVersion: version, problems: [...problems], warnings: [...warnings] }
      },
    }),
    ...registrationRoutes(node),
    route({
      ...contract.diffVersions,
      handle: async (context) => {
        const { asCaller, formats } = await enabledRegistryAccess(node, context)
        const from = valueOf(await asCaller.version(context.params.subject, context.query.from))
        const to = valueOf(await asCaller.version(context.params.subject, context.query.to))
        const textOf = ({ schemaType, text }: SubjectVersion): Promise<string> =>
          inSlices(node.scheduler, formats.readableTextInSteps(schemaType, text))
        const lines = formats.diffLines(await textOf(from), await textOf(to))
        return {
          lines,
          backward: await compatibilityOf(node, to, from),
          forward: await compatibilityOf(node, from, to),
        }
      },
    }),
  ]
}
