/** The broker's result for a batch that it has written. Unknown values are -1. */
export interface BatchResult {
  readonly baseOffset: number
  readonly logAppendTimeMs: number
  readonly logStartOffset: number
}
