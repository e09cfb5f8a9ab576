import { fail } from '../tool.ts'

const NAME_LENGTH_MAX = 249

/** Exits with Kafka's error message for an invalid topic name. */
export function checkTopicName(name: string): void {
  const problem = problemOf(name)
  if (problem !== undefined) fail(`Topic name is invalid: ${problem}`)
}

function problemOf(name: string): string | undefined {
  if (name === '') return 'the empty string is not allowed'
  if (name === '.' || name === '..') return `'${name}' is not allowed`
  if (name.length > NAME_LENGTH_MAX)
    return `the length of '${name}' is longer than the max allowed length ${NAME_LENGTH_MAX}`
  return /^[a-zA-Z0-9._-]+$/.test(name)
    ? undefined
    : `'${name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'`
}
