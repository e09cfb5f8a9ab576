/** `/subjects` and `/compatibility`. */
import { success } from '@kavka/kernel'
import type { Registered } from '../decisions/command.ts'
import { schemaNotFound, subjectNotFound } from '../state/errors.ts'
import { findVersions } from '../state/queries.ts'
import type { VersionNumber } from '../state/queries.ts'
import type { StoredVersion } from '../state/registry-state.ts'
import { BareText, fail, unwrap } from './rest-request.ts'
import type { RestRequest, RestRoute } from './rest-request.ts'
import { registrationView, textOf, versionView } from './schema-views.ts'

const WARNING_HEADER = 'kavka-schema-warning'
const WARNING_LENGTH_MAX = 2_000

export const subjectRoutes: readonly RestRoute[] = [
  { method: 'GET', path: '/subjects', handle: listSubjects },
  { method: 'GET', path: '/subjects/:subject/versions', handle: listVersions },
  {
    method: 'POST',
    path: '/subjects/:subject/versions',
    handle: async (request) => registered(request, unwrap(await request.session.register(await request.submission()))),
  },
  {
    method: 'POST',
    path: '/subjects/:subject/versions/:version/tags',
    handle: async (request) => {
      const { session, subject, version } = request
      return registered(request, unwrap(await session.retag(subject, version, await request.retagging())))
    },
  },
  {
    method: 'POST',
    path: '/subjects/:subject',
    handle: async (request) => {
      const found = await request.session.lookUp(await request.submission(), request.flag('deleted'))
      return versionView(request, unwrap(found))
    },
  },
  {
    method: 'GET',
    path: '/subjects/:subject/versions/:version',
    handle: async (request) => versionView(request, await versionOf(request)),
  },
  {
    method: 'GET',
    path: '/subjects/:subject/versions/:version/schema',
    handle: async (request) => new BareText(await textOf(request, await versionOf(request))),
  },
  { method: 'GET', path: '/subjects/:subject/versions/:version/referencedby', handle: listReferrers },
  { method: 'GET', path: '/subjects/:subject/metadata', handle: findByMetadata },
  {
    method: 'DELETE',
    path: '/subjects/:subject',
    handle: async (request) =>
      unwrap(await request.session.deleteSubject({ subject: request.subject, permanent: request.flag('permanent') })),
  },
  {
    method: 'DELETE',
    path: '/subjects/:subject/versions/:version',
    handle: async (request) => {
      const { subject, version } = request
      return unwrap(await request.session.deleteVersion({ subject, version, permanent: request.flag('permanent') }))
    },
  },
  { method: 'POST', path: '/compatibility/subjects/:subject/versions', handle: (request) => check(request, null) },
  {
    method: 'POST',
    path: '/compatibility/subjects/:subject/versions/:version',
    handle: (request) => check(request, request.version),
  },
]

async function versionOf(request: RestRequest): Promise<StoredVersion> {
  const { session, subject, version } = request
  // Clients pass `deleted=true` to resolve references, but never want a deleted schema as the latest one.
  return unwrap(await session.version(subject, version, version !== 'latest' && request.flag('deleted')))
}

function isListed(request: RestRequest, isDeleted: boolean): boolean {
  return request.flag('deletedOnly') ? isDeleted : !isDeleted || request.flag('deleted')
}

async function listSubjects(request: RestRequest): Promise<string[]> {
  const { state } = await request.contents()
  const subjects = state.subjects().filter(request.subjectFilter())
  return request.page(subjects.filter((subject) => isListed(request, state.liveVersions(subject).length === 0)))
}

async function listVersions(request: RestRequest): Promise<number[]> {
  const versions = await request.session.readSubject(request.subject, ({ state }, subject) => {
    const listed = state.versions(subject).filter(({ deleted }) => isListed(request, deleted))
    const isKnown = listed.length > 0 || (request.flag('deletedOnly') && state.versions(subject).length > 0)
    return isKnown ? success(listed) : subjectNotFound(subject)
  })
  const negates = request.flag('deletedAsNegative')
  return request.page(unwrap(versions).map(({ version, deleted }) => (deleted && negates ? -version : version)))
}

function registered(request: RestRequest, { stored, warnings }: Registered): Promise<unknown> {
  if (warnings.length > 0)
    request.responseHeaders[WARNING_HEADER] = warnings
      .join(' ')
      .replaceAll(/[^ -~]/g, '?')
      .slice(0, WARNING_LENGTH_MAX)
  return registrationView(request, stored)
}

async function listReferrers(request: RestRequest): Promise<number[]> {
  const { state } = await request.contents()
  const stored = unwrap(await request.session.version(request.subject, request.version, request.version !== 'latest'))
  const ids = state.referrersOf(stored).flatMap(({ id, deleted }) => (deleted ? [] : id))
  return request.page([...new Set(ids)].sort((one, other) => one - other))
}

async function findByMetadata(request: RestRequest): Promise<unknown> {
  const keys = request.query.getAll('key')
  const values = request.query.getAll('value')
  if (keys.length !== values.length) fail('BAD_REQUEST', 'The query must have one value for each key')
  const found = await request.session.readSubject(request.subject, ({ state }, subject) => {
    const versions = findVersions(state, subject, request.flag('deleted'))
    if (!versions.ok) return versions
    const match = versions.value.findLast(({ metadata }) =>
      keys.every((key, at) => metadata?.properties?.[key] === values[at]),
    )
    return match === undefined ? schemaNotFound() : success(match)
  })
  return versionView(request, unwrap(found))
}

async function check(request: RestRequest, version: VersionNumber | null): Promise<unknown> {
  const { problems, warnings } = unwrap(await request.session.checkCompatibility(await request.submission(), version))
  return {
    is_compatible: problems.length === 0,
    messages: request.flag('verbose') ? [...problems, ...warnings] : undefined,
  }
}
