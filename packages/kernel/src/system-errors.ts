/** Names the errors of the operating system that libuv does not know, such as EDQUOT. */
import { constants } from 'node:os'

const NAMES = new Map(Object.entries(constants.errno).map(([name, errno]) => [errno, name]))
/** Node.js uses the first form for some calls, and the second one for the others. */
const UNNAMED = /^(UNKNOWN|Unknown system error -?\d+)$/

/** Sets the error's `code` from its `errno`, if Node.js has not. Returns the error. */
function withErrorName<Failure>(error: Failure): Failure {
  const { code = '', errno = 0, message } = error as NodeJS.ErrnoException
  const name = UNNAMED.test(code) ? NAMES.get(Math.abs(errno)) : undefined
  if (name === undefined) return error
  const text = name === 'EDQUOT' ? `${name}: disk quota exceeded` : name
  return Object.assign(error as Failure & Error, { code: name, message: message.replace(/^unknown[^,]*/i, text) })
}

/** Makes every method of `operations` throw or reject with named errors. */
export function namingErrors<Operations extends object>(operations: Operations): Operations {
  for (const [key, operation] of Object.entries(operations))
    if (typeof operation === 'function') Reflect.set(operations, key, naming(operation as Operation))
  return operations
}

type Operation = (...parameters: unknown[]) => unknown

function naming(operation: Operation): Operation {
  return (...parameters) => {
    try {
      const result = operation(...parameters)
      return result instanceof Promise ? result.catch(throwNamed) : result
    } catch (error) {
      return throwNamed(error)
    }
  }
}

function throwNamed(error: unknown): never {
  throw withErrorName(error)
}
