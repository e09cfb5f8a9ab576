/** The short and the long form of ACLs in a file. */
import { ACL_OPERATIONS } from '@kavka/client'
import type { Acl, AclOperation, AclResourceType } from '@kavka/client'
import { topicNameProblem } from '@kavka/protocol'
import { converted, described, fields, flag, invalid, list, oneOf, text } from './shape.ts'
import type { Shape } from './shape.ts'

export type Rule = Omit<Acl, 'principal'>

/** Unlike `kafka-acls --producer`, `produces` does not grant Create, because the file declares the topics. */
export const SHORT_FORMS = {
  produces: { type: 'TOPIC', operations: ['WRITE', 'DESCRIBE'], doc: 'Topics that the user writes to.' },
  consumes: { type: 'TOPIC', operations: ['READ', 'DESCRIBE'], doc: 'Topics that the user reads.' },
  groups: { type: 'GROUP', operations: ['READ'], doc: 'Consumer groups and queues that the user joins.' },
  transactionalIds: { type: 'TRANSACTIONAL_ID', operations: ['WRITE', 'DESCRIBE'], doc: 'Transactional IDs.' },
} as const satisfies Record<string, { type: AclResourceType; operations: readonly AclOperation[]; doc: string }>

export const RESOURCE_KEYS = {
  topic: 'TOPIC',
  group: 'GROUP',
  transactionalId: 'TRANSACTIONAL_ID',
  delegationToken: 'DELEGATION_TOKEN',
  tokenOwner: 'USER',
} as const satisfies Record<string, AclResourceType>

const PATTERNS = 'A name that ends with * is a prefix, and "*" matches all names.'
const CLUSTER = { resourceType: 'CLUSTER', resourceName: 'kafka-cluster', patternType: 'LITERAL' } as const

export function shortForm(key: keyof typeof SHORT_FORMS): Shape<readonly Rule[]> {
  const { type, operations, doc } = SHORT_FORMS[key]
  const rules = converted(text(), (name) => {
    const resource = resourceOf(type, name)
    const problem = type === 'TOPIC' && name !== '*' ? topicNameProblem(name.replace(/\*$/, 'x')) : null
    if (problem !== null) invalid(`invalid topic '${name}': use letters, digits, '.', '_' and '-'. ${PATTERNS}`)
    return operations.map((operation): Rule => ({ ...resource, host: '*', operation, permission: 'ALLOW' }))
  })
  return described(
    `${doc} ${PATTERNS}`,
    converted(list(rules), (all) => all.flat()),
  )
}

const operations = list(
  oneOf(ACL_OPERATIONS.filter((name) => name !== 'UNKNOWN' && name !== 'ANY').map((name) => name.toLowerCase())),
)
const names = described(PATTERNS, list(text()))

export const longForm: Shape<readonly Rule[]> = converted(
  fields(
    {
      allow: described('The operations to allow.', operations),
      deny: described('The operations to deny.', operations),
      topic: names,
      group: names,
      transactionalId: names,
      delegationToken: names,
      tokenOwner: names,
      cluster: described('Selects the cluster as the resource.', flag),
      host: described('IP addresses or CIDR ranges of the client. Default: all.', list(text())),
      literal: described('A final * is part of the name.', flag),
    },
    { operation: 'allow', operations: 'allow', topics: 'topic', groups: 'group', hosts: 'host' },
  ),
  (acl) => {
    const resources = [
      ...Object.entries(RESOURCE_KEYS).flatMap(([key, type]) =>
        (acl[key as keyof typeof RESOURCE_KEYS] ?? []).map((name) => resourceOf(type, name, acl.literal)),
      ),
      ...(acl.cluster === true ? [CLUSTER] : []),
    ]
    const effects = [
      ...(acl.allow ?? []).map((word) => ['ALLOW', word.toUpperCase() as AclOperation] as const),
      ...(acl.deny ?? []).map((word) => ['DENY', word.toUpperCase() as AclOperation] as const),
    ]
    if (resources.length === 0) invalid('name a resource, such as topic, group or cluster')
    if (effects.length === 0) invalid('name the operations with allow or deny')
    if (acl.host?.length === 0) invalid('host is empty; remove it to match all hosts')
    return resources.flatMap((resource) =>
      effects.flatMap(([permission, operation]) =>
        (acl.host ?? ['*']).map((host): Rule => ({ ...resource, host, operation, permission })),
      ),
    )
  },
)

function resourceOf(resourceType: AclResourceType, name: string, isLiteral = false) {
  if (name === '') invalid('the name is empty')
  const isPrefix = !isLiteral && name.length > 1 && name.endsWith('*')
  return {
    resourceType,
    resourceName: isPrefix ? name.slice(0, -1) : name,
    patternType: isPrefix ? 'PREFIXED' : 'LITERAL',
  }
}
