/** Says which SCRAM users of the source this cluster needs. Pure. */
import { linkFinding } from '@kavka/protocol'
import type { LinkFinding } from '@kavka/protocol'
import type { SourceUsers } from '../source/access-entries.ts'

const finding = (code: LinkFinding['code'], message: string): LinkFinding => linkFinding(code, 'users', message)

/** `obstacle` says why the link cannot copy passwords, and is null if it can. */
export function* userFindings(users: SourceUsers | null, obstacle: string | null): Generator<LinkFinding> {
  if (users === null)
    return yield finding(
      'not-checked',
      'The source does not list its SCRAM users. That needs Kafka 2.7 and Describe on the cluster',
    )
  const { missing, mechanisms, inSettings, own } = users
  const described = missing.map((user) => `${user} (${mechanisms.get(user)!.join(' and ')})`)
  if (missing.length > 0 && obstacle === null)
    yield finding('info', `The link copies SCRAM users with their passwords, except the super users of this cluster`)
  else if (missing.length > 0)
    yield finding(
      'users-differ',
      `SCRAM passwords cannot be read, because ${obstacle}. Create these users with \`kavka user create --mechanism\`: ${described.join(', ')}`,
    )
  if (inSettings.length > 0)
    yield finding(
      'users-differ',
      `This cluster already defines these users in sasl.jaas.config: ${inSettings.join(', ')}. Do not create them. Their clients need this cluster's password`,
    )
  if (own !== null && obstacle !== null)
    yield finding(
      'info',
      `User ${own} is needed only in the source. Create it here if other clients or a reversed link will use it`,
    )
}
