import { failure, success } from '../result.ts'
import { boolean, key } from './config-key.ts'

export const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'

/** Authorization settings. */
export const accessKeys = {
  authorizerClassName: key(
    'authorizer.class.name',
    'STRING',
    {
      default: '',
      doc: `${STANDARD_AUTHORIZER} enables ACL authorization. Custom authorizer classes are not supported.`,
    },
    `${STANDARD_AUTHORIZER}, or empty`,
    String,
    (text) => {
      const name = text.trim()
      if (name === '' || name === STANDARD_AUTHORIZER) return success(name)
      return failure(
        'Custom authorizer classes are not supported, and ignoring this one would leave the cluster without authorization',
      )
    },
  ),
  kavkaAclsTransition: boolean('kavka.acls.transition', {
    default: false,
    doc: 'Enable this temporarily to create ACLs before you set authorizer.class.name. The node then stores and lists ACLs, but does not enforce them.',
  }),
  superUsers: key(
    'super.users',
    'STRING',
    {
      default: [],
      holds: 'words',
      doc: 'Principals that are allowed every operation regardless of ACLs, for example User:alice;User:bob.',
    },
    'User:NAME, separated by semicolons',
    (value: readonly string[]) => value.join(';'),
    (text) => {
      const principals = text
        .split(';')
        .map((one) => one.trim())
        .filter((one) => one !== '')
      const wrong = principals.find((one) => !/^[^:]+:./.test(one))
      return wrong === undefined
        ? success(principals)
        : failure(`Expected a string in format principalType:principalName but got ${wrong}`)
    },
  ),
  allowEveryoneIfNoAclFound: boolean('allow.everyone.if.no.acl.found', {
    default: false,
    doc: 'Whether every principal is allowed every operation on a resource that has no ACL.',
  }),
} as const
