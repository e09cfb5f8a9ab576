import type { ShownPlan } from '@kavka/operations'
import type { Command } from 'commander'
import { planText } from '../output/plan-text.ts'
import { jsonText, print } from '../output/print.ts'
import type { RegistryClient } from '../registry/registry-client.ts'
import { clientCommand } from '../session/client-options.ts'
import { addRegistryOption } from '../session/registry-options.ts'
import type { RegistryOptions } from '../session/registry-options.ts'
import { changeCommand, runChange } from '../session/run-change.ts'
import type { ChangeOptions } from '../session/run-change.ts'
import { runAndPrint, withClient } from '../session/session.ts'
import { warnOnce } from '../session/warn-once.ts'

interface ApplyOptions extends ChangeOptions, RegistryOptions {
  readonly check?: true
  readonly allowErase?: true
  readonly allowUnsecured?: true
  readonly setPasswords?: true
}

/** Exit code 1 is left for errors and for plans that cannot be applied. */
const EXIT_DIFFERS = 2

export function addApplyCommand(program: Command): void {
  addRegistryOption(
    changeCommand(program, 'apply <paths...>', 'make topics, schemas, queues, users, ACLs and quotas match YAML files'),
  )
    .option('--check', 'like --dry-run, with exit code 2 if the cluster differs from the files')
    .option('--allow-erase', 'delete topics without the trash, and reset undeclared settings that keep records')
    .option('--allow-unsecured', 'skip the ACLs if the cluster has no authorizer, and passwords that are missing')
    .option('--set-passwords', 'set the passwords that cannot be checked, because the listener has no SCRAM')
    .action(async (paths: readonly string[], options: ApplyOptions) => {
      const [{ loadDeclaration }, { applyFilesChange }] = await Promise.all([
        import('../apply/file/load.ts'),
        import('../apply/apply-change.ts'),
      ])
      const { check, allowErase, allowUnsecured, setPasswords } = options
      const declaration = loadDeclaration(paths)
      const input = { declaration, registry: () => registryOf(options), allowErase, allowUnsecured, setPasswords }
      await runAndPrint(options, async (client) => {
        const mode = check ? { ...options, dryRun: check } : options
        const result = await runChange(client, mode, applyFilesChange, input, (_, plan) => ({
          json: plan,
          text: planText(plan) + (plan.steps.length > 0 ? 'Applied.\n' : ''),
        }))
        const { steps, refusals } = result.json as ShownPlan<object, readonly unknown[]>
        if (check && refusals.length === 0 && steps.length > 0) process.exitCode = EXIT_DIFFERS
        return result
      })
    })
}

export function addExportCommand(program: Command): void {
  addRegistryOption(
    clientCommand(program, 'export', 'print the cluster as a file for `kavka apply`, without secrets'),
  ).action(async (options: RegistryOptions) => {
    const { exportCluster } = await import('../apply/export-cluster.ts')
    const { content, text, gaps } = await withClient(options, (client) =>
      exportCluster(client, () => registryOf(options)),
    )
    for (const gap of gaps) warnOnce(gap)
    // YAML escapes control characters itself, and any other escape would change a name.
    await print(options.json === true ? jsonText(content) : text)
  })
}

async function registryOf(options: RegistryOptions): Promise<RegistryClient> {
  const [{ registryEndpoints }, { RegistryClient }] = await Promise.all([
    import('../registry/registry-access.ts'),
    import('../registry/registry-client.ts'),
  ])
  return new RegistryClient(await registryEndpoints(options))
}
