/** Returns the names that a comma-separated option selects, or all without it. Exits on an unknown name. */
export function chosen<Name extends string>(option: string, value: string | undefined, all: readonly Name[]): Name[] {
  const wanted = value?.split(',') ?? all
  const unknown = wanted.find((name) => !all.some((known) => known === name))
  if (unknown === undefined) return all.filter((name) => wanted.includes(name))
  console.error(`Unknown value "${unknown}" for ${option}. Choose from: ${all.join(', ')}.`)
  process.exit(2)
}
