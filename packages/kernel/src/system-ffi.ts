import type * as Ffi from 'node:ffi'

/** Undefined in Node.js 26.0. The module's ExperimentalWarning would break the JSON log and the output of commands. */
export function loadFfi(): typeof Ffi | undefined {
  const original = Object.getOwnPropertyDescriptor(process, 'emitWarning')!
  process.emitWarning = () => {}
  try {
    return process.getBuiltinModule('node:ffi')
  } finally {
    Object.defineProperty(process, 'emitWarning', original)
  }
}
