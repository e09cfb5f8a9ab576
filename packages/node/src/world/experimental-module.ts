/**
 * Loads a built-in module without its ExperimentalWarning, which would break the JSON log. Returns undefined if this
 * Node.js lacks the module.
 */
export function loadExperimentalModule(name: `node:${string}`): object | undefined {
  const original = Object.getOwnPropertyDescriptor(process, 'emitWarning')!
  process.emitWarning = () => {}
  try {
    return process.getBuiltinModule(name)
  } finally {
    Object.defineProperty(process, 'emitWarning', original)
  }
}
