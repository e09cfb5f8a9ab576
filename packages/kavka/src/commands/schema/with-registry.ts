import { registryEndpoints } from '../../registry/registry-access.ts'
import { RegistryClient } from '../../registry/registry-client.ts'
import type { RegistryOptions } from '../../session/registry-options.ts'
import { printResult } from '../../session/session.ts'
import type { CommandResult } from '../../session/session.ts'

/** Runs `work` against the schema registry that the options select, and prints its result. */
export async function withRegistry(
  options: RegistryOptions,
  work: (registry: RegistryClient) => Promise<CommandResult>,
): Promise<void> {
  await printResult(options, await work(new RegistryClient(await registryEndpoints(options))))
}
