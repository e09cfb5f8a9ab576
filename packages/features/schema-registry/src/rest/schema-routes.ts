/** `/schemas`: schemas by ID or guid, and the list of all versions. */
import { rulesOf } from '../state/data-contract.ts'
import { schemaNotFound } from '../state/errors.ts'
import type { StoredVersion } from '../state/registry-state.ts'
import { SCHEMA_TYPES } from '../state/schema-content.ts'
import { resolveAlias } from '../state/settings.ts'
import { contextOf, prefixMatcher } from '../state/subject-name.ts'
import { BareText, unwrap } from './rest-request.ts'
import type { RestRequest, RestRoute } from './rest-request.ts'
import { textOf, versionView } from './schema-views.ts'

const LISTED_SCHEMAS_MAX = 1_000

export const schemaRoutes: readonly RestRoute[] = [
  { method: 'GET', path: '/schemas', handle: listSchemas },
  { method: 'GET', path: '/schemas/types', handle: () => SCHEMA_TYPES },
  { method: 'GET', path: '/schemas/ids/:id', handle: schemaById },
  {
    method: 'GET',
    path: '/schemas/ids/:id/schema',
    handle: async (request) => new BareText(await textOf(request, (await usersOfId(request))[0]!)),
  },
  {
    method: 'GET',
    path: '/schemas/ids/:id/subjects',
    handle: async (request) => request.page([...new Set((await listedUsers(request)).map(({ subject }) => subject))]),
  },
  {
    method: 'GET',
    path: '/schemas/ids/:id/versions',
    handle: async (request) =>
      request.page((await listedUsers(request)).map(({ subject, version }) => ({ subject, version }))),
  },
  {
    method: 'GET',
    path: '/schemas/guids/:guid',
    handle: async (request) => {
      const [stored] = unwrap(await request.session.usersOf(request.params['guid']!))
      return { ...(await versionView(request, stored!)), id: undefined }
    },
  },
  {
    method: 'GET',
    path: '/schemas/guids/:guid/ids',
    handle: async (request) => {
      const users = unwrap(await request.session.usersOf(request.params['guid']!))
      const ids = users.map(({ subject, id }) => ({ context: contextOf(subject), id }))
      return [...new Map(ids.map((one) => [`${one.id}${one.context}`, one])).values()]
    },
  },
]

async function usersOfId({ session, params, subject }: RestRequest): Promise<readonly StoredVersion[]> {
  const id = params['id']!
  return unwrap(/^-?\d{1,10}$/.test(id) ? await session.usersOf(Number(id), subject) : schemaNotFound(id))
}

async function listedUsers(request: RestRequest): Promise<StoredVersion[]> {
  await request.contents()
  const users = (await usersOfId(request)).filter(({ deleted }) => !deleted || request.flag('deleted'))
  return users.sort((a, b) => (a.subject === b.subject ? a.version - b.version : a.subject < b.subject ? -1 : 1))
}

async function schemaById(request: RestRequest): Promise<unknown> {
  const users = await usersOfId(request)
  const stored = users.findLast(({ subject }) => subject === request.subject) ?? users[0]!
  const state = request.flag('fetchMaxId') ? (await request.contents()).state : null
  return { ...(await versionView(request, stored)), id: undefined, maxId: state?.highestId(contextOf(stored.subject)) }
}

async function listSchemas(request: RestRequest): Promise<unknown[]> {
  const { state } = await request.contents()
  const ruleType = request.query.get('ruleType') ?? ''
  const aliases = new Map<string, string[]>()
  for (const name of request.flag('aliases') ? state.configs.keys() : []) {
    const target = resolveAlias(state, name)
    if (target !== name) aliases.getOrInsert(target, []).push(name)
  }
  const isSelected = request.subjectFilter()
  const hasPrefix = prefixMatcher(request.query.get('subjectPrefix') ?? undefined)
  const isAliased = (subject: string): boolean =>
    aliases.get(subject)?.some(hasPrefix) === true && request.session.access.mayRead(subject)
  const versions = state
    .subjects()
    .filter((subject) => isSelected(subject) || isAliased(subject))
    .flatMap((subject) => {
      const all = request.flag('deleted') ? state.versions(subject) : state.liveVersions(subject)
      return request.flag('latestOnly') ? all.slice(-1) : all
    })
    .filter(({ ruleSet }) => ruleType === '' || rulesOf(ruleSet).some(({ type }) => type === ruleType))
  const views: unknown[] = []
  for (const stored of request.page(versions, LISTED_SCHEMAS_MAX))
    views.push({ ...(await versionView(request, stored)), aliases: aliases.get(stored.subject) })
  return views
}
