import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { mutatedSources, projectRoot } from './mutant.ts'
import { mutants } from './mutants.ts'

test.each(mutants)('the patch applies and the test file exists: $name', (mutant) => {
  expect(() => mutatedSources(mutant)).not.toThrow()
  expect(existsSync(join(projectRoot, mutant.test))).toBe(true)
})

test('mutant names are unique', () => {
  expect(new Set(mutants.map(({ name }) => name)).size).toBe(mutants.length)
})
