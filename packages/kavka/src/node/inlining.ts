import { setFlagsFromString } from 'node:v8'

/**
 * An append passes through many small functions, so V8's default limits end its inlining early. Call this after the
 * node has started, for the reason that heap-growth.ts gives.
 */
export function raiseInliningLimits(): void {
  setFlagsFromString('--max-inlined-bytecode-size-cumulative=3000')
  setFlagsFromString('--max-inlined-bytecode-size=1000')
  setFlagsFromString('--invocation-count-for-turbofan=1000')
}
