/** An error message can contain a node's entire log. */
const CHARACTERS_MAX = 1000

export function errorText(error: unknown): string {
  return (error instanceof Error ? error.message : String(error)).slice(0, CHARACTERS_MAX)
}
