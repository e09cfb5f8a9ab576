import { Argument, InvalidArgumentError, Option } from 'commander'
import type { Command } from 'commander'
import { appended, clientCommand, wholeNumber } from '../../session/client-options.ts'
import { addRegistryOption } from '../../session/registry-options.ts'
import { changeCommand } from '../../session/run-change.ts'

const TYPES = ['AVRO', 'PROTOBUF', 'JSON']

/** `kavka schema …`. Each action is loaded when it runs, so that help and completion do not load the schema parsers. */
export function addSchemaCommands(program: Command): void {
  const schema = program.command('schema').description('register, check and inspect schemas in the schema registry')
  const command = (usage: string, description: string): Command =>
    addRegistryOption(clientCommand(schema, usage, description))
  const change = (usage: string, description: string): Command =>
    addRegistryOption(changeCommand(schema, usage, description))
  command('list [prefix]', 'list subjects with their latest version')
    .option('--versions', 'list every version')
    .option('--deleted', 'include soft-deleted subjects and versions')
    .action(async (prefix, options) => (await import('./inspect.ts')).listSchemas(prefix, options))
  command('get [subject] [version]', 'print a schema (default: the latest version)')
    .addOption(new Option('--id <id>', 'print the schema with this ID').argParser(wholeNumber('--id', 1)))
    .option('--deleted', 'also find a soft-deleted version')
    .action(async (subject, version, options) => (await import('./inspect.ts')).getSchema(subject, version, options))
  withFileOptions(change('register <subject> <file>', 'register a schema file (- for standard input) and its imports'))
    .option('--normalize', 'register the normalized text')
    .option('--compatibility <level>', "first set the subject's compatibility level, such as BACKWARD, FULL or NONE")
    .action(async (subject, file, options) => (await import('./register.ts')).registerSchema(subject, file, options))
  withFileOptions(
    command('check <subject> <file>', 'check a schema file; exit with 2 if it is invalid or incompatible'),
  )
    .option('--normalize', 'compare the normalized text')
    .option('--strict', 'also fail on warnings about changes that silently alter values')
    .action(async (subject, file, options) => (await import('./check.ts')).checkSchema(subject, file, options))
  withFileOptions(command('diff <subject>', 'compare versions or files (default: the last two versions)'))
    .addArgument(new Argument('[from]', 'a version to compare with the latest, or a file to compare the latest with'))
    .addArgument(new Argument('[to]', 'a version or a file'))
    .action(async (subject, from, to, options) => (await import('./diff.ts')).diffSchemas(subject, from, to, options))
  change('delete <subject> [version]', 'soft-delete a subject or one version; its ID still decodes records')
    .option('--permanent', 'delete permanently; records that use the schema may become unreadable')
    .action(async (subject, version, options) => (await import('./delete.ts')).deleteSchema(subject, version, options))
  change('import', 'copy all schemas and their config from another registry, with the same IDs and versions')
    .requiredOption('--from <url>', 'URL of the source registry')
    .option(
      '--from-config <file>',
      'client properties for the source, such as basic.auth.user.info and ssl.truststore.location',
    )
    .option(
      '--include <subject>',
      'also copy the config and mode of a subject without versions; may be repeated',
      appended,
    )
    .action(async (options) => (await import('./import.ts')).importSchemas(options))
}

function withFileOptions(command: Command): Command {
  return command
    .option('-t, --type <type>', 'avro, protobuf or json (default: by the file name and content)', parseType)
    .option('-I, --import-path <directory>', 'also search this directory for imported files; may be repeated', appended)
    .option('--reference <name=subject[@version]>', 'use a registered schema for an import; may be repeated', appended)
}

function parseType(text: string): string {
  if (TYPES.includes(text.toUpperCase())) return text.toUpperCase()
  throw new InvalidArgumentError('Use avro, protobuf or json.')
}
