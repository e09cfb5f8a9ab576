/** `CallerRegistry`, the in-process counterpart of the REST API. */
import { success } from '@kavka/kernel'
import type { Schema } from '@kavka/schemas'
import type { Submission } from '../decisions/command.ts'
import type { CallerRegistry, ParsedSchema, RegistryResult, SchemaInput, SubjectVersion } from '../schema-registry.ts'
import { findVersions } from '../state/queries.ts'
import type { StoredVersion } from '../state/registry-state.ts'
import { effectiveConfig } from '../state/settings.ts'
import { qualified } from '../state/subject-name.ts'
import type { CallerSession } from './caller-session.ts'

export function callerRegistryOf(session: CallerSession): CallerRegistry {
  const { store, access } = session
  const versionOf = (found: RegistryResult<StoredVersion>): RegistryResult<SubjectVersion> => {
    if (!found.ok) return found
    const { subject, version, id, guid, schemaType, schema: text, references, deleted: isDeleted } = found.value
    const parse: SubjectVersion['parse'] = () => store.parse(found.value)
    return success({ subject, version, id, guid, schemaType, text, references, isDeleted, parse })
  }
  const schemaOf = async (users: RegistryResult<readonly StoredVersion[]>): Promise<RegistryResult<ParsedSchema>> =>
    users.ok ? parsedSchemaOf(users.value[0]!, await store.parse(users.value[0]!)) : users
  return {
    subjects: () =>
      store.read(({ state }) =>
        success(
          state.subjects().filter((subject) => state.liveVersions(subject).length > 0 && access.mayRead(subject)),
        ),
      ),
    versions: (name) =>
      session.readSubject(qualified(name), ({ state }, subject) => {
        const versions = findVersions(state, subject, false)
        return versions.ok ? success(versions.value.map(({ version }) => version)) : versions
      }),
    version: async (name, version, includesDeleted = false) =>
      versionOf(await session.version(qualified(name), version, includesDeleted)),
    compatibilityLevel: (name) =>
      session.readSubject(qualified(name), ({ state }, subject) =>
        success(effectiveConfig(state, subject).compatibilityLevel),
      ),
    schemaById: async (id, subject = '') => schemaOf(await session.usersOf(id, qualified(subject))),
    schemaByGuid: async (guid) => schemaOf(await session.usersOf(guid)),
    versionWithId: async (name, id) => versionOf(await session.versionWithId(qualified(name), id)),
    lookUp: async (name, input) => versionOf(await session.lookUp(submissionOf(name, input), false)),
    checkCompatibility: (name, input) => session.checkCompatibility(submissionOf(name, input), null),
    register: async (name, input) => {
      const registered = await session.register(submissionOf(name, input))
      return versionOf(registered.ok ? success(registered.value.stored) : registered)
    },
  }
}

export function parsedSchemaOf(stored: StoredVersion, schema: RegistryResult<Schema>): RegistryResult<ParsedSchema> {
  return schema.ok ? success({ id: stored.id, guid: stored.guid, schema: schema.value }) : schema
}

function submissionOf(subject: string, { schemaType, schema, references = [] }: SchemaInput): Submission {
  return { subject: qualified(subject), schemaType, schema, references, normalize: false }
}
