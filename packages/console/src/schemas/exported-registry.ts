/** The schemas that an export may include, which are those that its caller may read. */
import type { SchemaName, SchemaText, SourceRegistry } from '@kavka/records'
import type { RegistryResult, SubjectVersion } from '@kavka/schema-registry'
import { valueOf } from './caller-registry.ts'
import type { RegistryAccess } from './caller-registry.ts'

export function exportedRegistry({ registry, asCaller }: RegistryAccess): SourceRegistry {
  let caughtUp: Promise<RegistryResult<void>> | undefined
  const known = (name: SchemaName, subject: string) =>
    typeof name === 'number' ? registry.knownById(name, subject) : registry.knownByGuid(name)
  const versionIn = async (subject: string, name: SchemaName): Promise<SubjectVersion | null> => {
    const parsed = registry.isRegistered(name, subject) ? known(name, subject) : null
    const version = parsed?.ok === true ? await asCaller.versionWithId(subject, parsed.value.id) : null
    return version?.ok === true ? version.value : null
  }
  return {
    async byName(name, topicSubject) {
      // The exported records were written before the export began, so one catch-up covers all of their schemas.
      valueOf(await (caughtUp ??= registry.catchUp()))
      if (!registry.isSlowToParse(name, topicSubject) && known(name, topicSubject) === null) return null
      const allowed = await (typeof name === 'number'
        ? asCaller.schemaById(name, topicSubject)
        : asCaller.schemaByGuid(name))
      if (!allowed.ok) return 'denied'
      for (const subject of [topicSubject, ...valueOf(await asCaller.subjects())]) {
        const version = await versionIn(subject, name)
        if (version?.guid === allowed.value.guid) return textOf(version)
      }
      return 'denied'
    },
    version: async (subject, version) => textOf(valueOf(await asCaller.version(subject, version, true))),
    versionIn: async (subject, name) => (await versionIn(subject, name))?.version ?? null,
  }
}

function textOf({ schemaType, text, references }: SubjectVersion): SchemaText {
  return { schemaType, schema: text, references }
}
