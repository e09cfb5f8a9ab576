/**
 * Parses `--add-scram SCRAM-SHA-256=[name=alice,password=alice-secret]`, which creates a user at the cluster's first
 * start.
 */
import { randomBytes } from 'node:crypto'
import { credentialOf, credentialOfSalted } from '@kavka/client'
import type { FirstUser } from '@kavka/kernel'
import { fail } from '../../tool.ts'

const ITERATIONS_MIN = 4_096
const ITERATIONS_MAX = 16_384
const SALT_BYTES = 26
const ENTRY = /^([^=]+)=\[(.*)\]$/
const FIELD = /\s*(name|password|salt|saltedpassword|iterations)=(?:"([^"]*)"|([^,]*))\s*(?:,|$)/gy

export function firstUserOf(text: string): FirstUser {
  const [, mechanism, list] = ENTRY.exec(text.trim()) ?? []
  if (mechanism === undefined || list === undefined)
    fail(
      `Failed to parse ${JSON.stringify(text.replace(/=.*/, '=…'))}: it must look like SCRAM-SHA-256=[name=alice,password=…]`,
    )
  if (mechanism !== 'SCRAM-SHA-256' && mechanism !== 'SCRAM-SHA-512')
    fail(`The add-scram mechanism ${mechanism} is not supported.`)
  const fields = fieldsIn(list)
  const name = fields.get('name') ?? fail("You must supply 'name' to add-scram")
  const iterations = Number(fields.get('iterations') ?? ITERATIONS_MIN)
  if (!(iterations >= ITERATIONS_MIN)) fail(`The 'iterations' value must be >= ${ITERATIONS_MIN} for add-scram`)
  if (iterations > ITERATIONS_MAX) fail(`The 'iterations' value must be <= ${ITERATIONS_MAX} for add-scram`)
  const { salt, storedKey, serverKey } = credentialIn(fields, mechanism, iterations)
  return {
    name,
    mechanism,
    iterations,
    salt: salt.toString('base64'),
    storedKey: storedKey.toString('base64'),
    serverKey: serverKey.toString('base64'),
  }
}

function credentialIn(
  fields: ReadonlyMap<string, string>,
  mechanism: FirstUser['mechanism'],
  iterations: number,
): ReturnType<typeof credentialOf> {
  const [password, salted, salt] = [fields.get('password'), fields.get('saltedpassword'), fields.get('salt')]
  if (password !== undefined && salted !== undefined)
    fail("You must only supply one of 'password' or 'saltedpassword' to add-scram")
  const options = { salt: salt === undefined ? randomBytes(SALT_BYTES) : Buffer.from(salt, 'base64'), iterations }
  if (password !== undefined) return credentialOf(mechanism, password, options)
  if (salted === undefined) fail("You must supply one of 'password' or 'saltedpassword' to add-scram")
  if (salt === undefined) fail("You must supply 'salt' with 'saltedpassword' to add-scram")
  return credentialOfSalted(mechanism, Buffer.from(salted, 'base64'), options)
}

function fieldsIn(list: string): ReadonlyMap<string, string> {
  const fields = new Map<string, string>()
  let end = 0
  for (const match of list.matchAll(FIELD)) {
    const [whole, name, quoted, plain] = match
    fields.set(name!, quoted ?? plain!)
    end = match.index + whole.length
  }
  // Do not quote the invalid text, because it may be part of a password.
  if (end < list.length)
    fail(
      'Failed to parse the fields of add-scram: they are name, password, salt, saltedpassword and iterations, and a value with a comma stands in quotes',
    )
  return fields
}
