/** `/config`, `/mode` and `/contexts`. Without a subject, a setting belongs to the request's context. */
import * as z from 'zod'
import { optional } from '../state/data-contract.ts'
import { COMPATIBILITY_LEVELS, configSchema, MODES } from '../state/records.ts'
import type { RegistryState } from '../state/registry-state.ts'
import { effectiveConfig, effectiveMode } from '../state/settings.ts'
import { contextNamed, contextOf, DEFAULT_CONTEXT } from '../state/subject-name.ts'
import { fail, unwrap } from './rest-request.ts'
import type { RestRequest, RestRoute } from './rest-request.ts'

function anyCase<const Name extends string>(names: readonly Name[], what: string): z.ZodType<Name> {
  const error = `Invalid ${what}. Valid values are ${names.join(', ')}`
  return z.preprocess((name) => (typeof name === 'string' ? name.toUpperCase() : name), z.enum(names, { error }))
}

const level = optional(anyCase(COMPATIBILITY_LEVELS, 'compatibility level'))
const configUpdateSchema = configSchema.extend({
  compatibility: level,
  compatibilityLevel: level,
  compatibilityPolicy: optional(anyCase(['STRICT', 'LENIENT'], 'compatibility policy')),
})
const modeUpdateSchema = z.object({ mode: anyCase(MODES, 'mode') })

export const settingRoutes: readonly RestRoute[] = ['', '/:subject'].flatMap((scope): RestRoute[] => [
  { method: 'GET', path: `/config${scope}`, handle: getConfig },
  { method: 'PUT', path: `/config${scope}`, handle: putConfig },
  {
    method: 'DELETE',
    path: `/config${scope}`,
    handle: async ({ session, subject }) => unwrap(await session.changeSetting('deleteConfig', { subject })),
  },
  { method: 'GET', path: `/mode${scope}`, handle: getMode },
  { method: 'PUT', path: `/mode${scope}`, handle: putMode },
  { method: 'DELETE', path: `/mode${scope}`, handle: deleteMode },
])

export const contextRoutes: readonly RestRoute[] = [
  { method: 'GET', path: '/contexts', handle: listContexts },
  {
    method: 'DELETE',
    path: '/contexts/:context',
    handle: async ({ session, params }) => void unwrap(await session.deleteContext(contextNamed(params['context']!))),
  },
]

async function readableState(request: RestRequest): Promise<RegistryState> {
  unwrap(request.session.checkSetting('Describe', request.subject))
  return (await request.contents()).state
}

function inherits(request: RestRequest): boolean {
  return request.params['subject'] === undefined || request.subject === '' || request.flag('defaultToGlobal')
}

async function getConfig(request: RestRequest): Promise<unknown> {
  const { subject } = request
  const state = await readableState(request)
  const effective = effectiveConfig(state, subject)
  if (inherits(request)) return effective
  const own = state.configs.get(subject)
  if (own === undefined)
    fail('CONFIG_NOT_FOUND', `Subject '${subject}' does not have subject-level compatibility configured`)
  return { ...own, compatibilityLevel: effective.compatibilityLevel }
}

async function putConfig(request: RestRequest): Promise<unknown> {
  const {
    compatibility: named,
    compatibilityLevel,
    ...rest
  } = await request.body(configUpdateSchema, 'INVALID_COMPATIBILITY')
  const compatibility = named ?? compatibilityLevel
  const config = { ...rest, compatibilityLevel: compatibility }
  if (Object.values(config).every((value) => value === undefined))
    fail('INVALID_COMPATIBILITY', 'The request sets nothing. Send a body such as {"compatibility":"FULL"}')
  unwrap(await request.session.changeSetting('setConfig', { subject: request.subject, config }))
  return { ...rest, compatibility }
}

async function getMode(request: RestRequest): Promise<unknown> {
  const { subject } = request
  const state = await readableState(request)
  const mode = inherits(request) ? effectiveMode(state, subject) : state.modes.get(subject)
  return { mode: mode ?? fail('MODE_NOT_FOUND', `Subject '${subject}' does not have subject-level mode configured`) }
}

async function putMode(request: RestRequest): Promise<unknown> {
  const { mode } = await request.body(modeUpdateSchema, 'INVALID_MODE')
  unwrap(
    await request.session.changeSetting('setMode', { subject: request.subject, mode, force: request.flag('force') }),
  )
  return { mode }
}

async function deleteMode(request: RestRequest): Promise<unknown> {
  const given = { subject: request.subject, recursive: request.flag('recursive') }
  return { mode: unwrap(await request.session.changeSetting('deleteMode', given)) }
}

/** A context is hidden if it has subjects and the caller may read none of them. */
async function listContexts(request: RestRequest): Promise<string[]> {
  const { state } = await request.contents()
  const subjects = state.subjects()
  const used = new Set(subjects.map(contextOf))
  const readable = new Set(subjects.filter((subject) => request.session.access.mayRead(subject)).map(contextOf))
  const isVisible = (context: string): boolean =>
    context === DEFAULT_CONTEXT || readable.has(context) || !used.has(context)
  return request.page(state.contexts().filter(isVisible))
}
