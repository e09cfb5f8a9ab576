/** Reads and changes stored SCRAM credentials. `users.ts` builds whole password changes from these requests. */
import { randomBytes } from 'node:crypto'
import { saltedPassword, SCRAM_MECHANISMS } from '@kavka/security'
import type { ScramMechanism } from '@kavka/security'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { throwFirstError } from '../errors.ts'

export interface CredentialChanges {
  readonly set?: readonly {
    readonly mechanism: ScramMechanism
    readonly password: string
    readonly iterations: number
  }[]
  readonly remove?: readonly ScramMechanism[]
}

const SALT_BYTES = 32

/** Returns one outcome for each user. Null stands for all users. */
export async function describeCredentials(client: KafkaClient, names: readonly string[] | null) {
  const users = names?.map((name) => ({ name })) ?? null
  const { results } = await client.toAnyBroker('DescribeUserScramCredentials', { users })
  return results.map(({ credentialInfos, ...result }) => ({
    ...result,
    credentials: credentialInfos.map(({ mechanism, iterations }) => ({
      mechanism: SCRAM_MECHANISMS[mechanism - 1]!,
      iterations,
    })),
  }))
}

/** Only salted passwords are sent. A broker rejects a request that alters several credentials of one user. */
export async function alterCredentials(
  client: KafkaClient,
  name: string,
  { set = [], remove = [] }: CredentialChanges,
): Promise<void> {
  const deletions = remove.map((mechanism) => ({ name, mechanism: codeOf(mechanism) }))
  const upsertions = await Promise.all(
    set.map(async ({ mechanism, password, iterations }) => {
      const derivation = { salt: randomBytes(SALT_BYTES), iterations }
      const salted = await saltedPassword(mechanism, password, derivation)
      return { name, mechanism: codeOf(mechanism), ...derivation, saltedPassword: salted }
    }),
  )
  throwFirstError((await client.toController('AlterUserScramCredentials', { deletions, upsertions })).results)
}

function codeOf(mechanism: ScramMechanism): number {
  return SCRAM_MECHANISMS.indexOf(mechanism) + 1
}
