/** Makes a cluster match a declaration, by composing the changes of `@kavka/operations`. */
import { BrokerError, ClientError, describeQuotas, listUsers, noneIfFailed } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { enumerated } from '@kavka/operations'
import type { Change, Refusal } from '@kavka/operations'
import type { RegistryClient } from '../registry/registry-client.ts'
import { errorMessageOf } from '../session/failures.ts'
import { UsageError } from '../usage-error.ts'
import { accessStages } from './access-stages.ts'
import type { AccessOptions } from './access-stages.ts'
import { configuredGroups, readAcls, readGroups, readRules, readTopics } from './cluster-state.ts'
import type { ClusterState, OnDenied } from './cluster-state.ts'
import { compare } from './compare.ts'
import { DLQ_ENABLE } from './declaration.ts'
import type { Declaration } from './declaration.ts'
import { credentialsRemark, groupTypeRemark } from './mismatches.ts'
import { removalRefusals } from './removals.ts'
import { schemaStages } from './schema-stages.ts'
import { remark } from './stage.ts'
import type { Stage } from './stage.ts'
import { alterationStages, creationStages } from './topic-stages.ts'

export interface ApplyInput extends AccessOptions {
  readonly declaration: Declaration
  /** Called only if the files declare schemas. */
  readonly registry: () => Promise<RegistryClient>
  /** Allows a deletion that bypasses the trash, and the reset of a setting that keeps records. */
  readonly allowErase?: boolean | undefined
}

/** The JSON of a plan omits `apply`. */
interface Step {
  readonly summary: string
  readonly steps: unknown
  readonly apply: Stage['apply']
}

export const applyFilesChange: Change<ApplyInput, readonly Stage[], readonly Step[], void> = {
  // The effects are always read: the parts validate their writes with them, and a run prints them.
  async read(client, input) {
    const { declaration } = input
    const state = await readState(client, declaration)
    const found = compare(declaration, state)
    const stages = await Promise.all([
      creationStages(client, found),
      // A topic can start to validate its records only after its schema is registered.
      declaration.schemas.length === 0 ? [] : input.registry().then((one) => schemaStages(one, declaration.schemas)),
      alterationStages(client, found, input.allowErase === true),
      // New ACLs can deny the caller the changes above.
      accessStages(client, declaration, state, found, input),
      credentialsRemark(client, declaration, state.acls === null ? [] : found.newAcls),
      groupTypeRemark(client, declaration),
    ])
    const removals = input.onlyAdds === true ? removalRefusals(found, state, stages.flat()) : []
    return [remark({ refusals: [...found.refusals, ...removals] }), ...stages.flat()]
  },

  plan({ declaration }, stages) {
    const plans = stages.map(({ plan }) => plan)
    const locate = locator(declaration)
    return {
      summary: `Apply ${enumerated(declaration.paths)}`,
      targets: plans.flatMap(({ targets }) => targets),
      // Several subjects can import the same new schema.
      effects: [...new Map(plans.flatMap(({ effects }) => effects).map((one) => [one.text, one])).values()],
      unknown: [...new Set(plans.flatMap(({ unknown }) => unknown))],
      refusals: plans.flatMap(({ refusals }) => refusals.map(locate)),
      steps: stages.flatMap(({ plan: { summary, steps }, apply }) =>
        steps === null ? [] : [{ summary, steps, apply }],
      ),
    }
  },

  async apply(_client, steps) {
    for (const [index, step] of steps.entries()) {
      await step.apply().catch((error: unknown) => {
        if (!(error instanceof ClientError || error instanceof UsageError)) throw error
        const reason = errorMessageOf(error).replace(/^kavka: /, '')
        const progress = `The run stopped in step ${index + 1} of ${steps.length} (${step.summary}). Run it again to finish it.`
        throw new UsageError(`kavka: ${reason}\nkavka: ${progress}`)
      })
    }
  },
}

/** Reads only what the files declare, so that a file with topics needs no permission on the cluster. */
async function readState(client: KafkaClient, declaration: Declaration): Promise<ClusterState> {
  const { queues, users, quotas } = declaration
  const fail: OnDenied = (resource, error) => {
    throw new BrokerError(error.code, `Failed to read ${resource}: ${error.message}`)
  }
  const names = new Set([
    ...declaration.topics.map(({ name }) => name),
    ...queues.flatMap(({ deadLetterTopic }) => deadLetterTopic ?? []),
  ])
  const [rules, topics, groups, acls, stored, limits] = await Promise.all([
    readRules(client),
    readTopics(client, [...names], fail),
    readGroups(
      client,
      queues.map(({ name }) => name),
      fail,
    ),
    users.length === 0 ? [] : readAcls(client),
    users.some(({ password, isDeleted }) => isDeleted || password !== undefined) ? listUsers(client) : [],
    quotas.length === 0 ? [] : describeQuotas(client, []),
  ])
  // A queue of another file may need a dead-letter topic of this one.
  const hasDeadLetters = topics.values().some(({ config }) => config.has(DLQ_ENABLE))
  const others = hasDeadLetters ? await configuredGroups(client).catch(noneIfFailed) : []
  const allGroups = new Map([...(await readGroups(client, others, () => {})), ...groups])
  return { ...rules, topics, groups: allGroups, acls, users: stored, quotas: limits }
}

/** Adds the file and line to the refusal of a change, which names only its resource. */
function locator({ topics, queues, users }: Declaration): (refusal: Refusal) => Refusal {
  const places = new Map<string, string>([
    ...topics.map(({ name, at }) => [`topic ${name}`, at] as const),
    ...queues.map(({ name, at }) => [`group ${name}`, at] as const),
    ...users.map(({ name, at }) => [`user ${name}`, at] as const),
  ])
  return (refusal) => {
    const [, noun, name] = /^(?:[A-Z][a-z ]* )?(topic|group|user)[ =]([^\s:,]+)/i.exec(refusal.text) ?? []
    const at = places.get(`${noun?.toLowerCase()} ${name}`)
    return at === undefined ? refusal : { ...refusal, text: `${at}: ${refusal.text}` }
  }
}
