import { deleteTopics, throwFirstError } from '@kavka/client'
import { findExistingTopics } from './find-topics.ts'
import type { TopicsAction } from './topics-action.ts'

/** `--delete`. */
export const deleteMatchingTopics: TopicsAction = async ({ options, client }) => {
  const names = (await findExistingTopics(client, options)).map(({ name }) => name)
  if (names.length > 0) throwFirstError(await deleteTopics(client, names))
}
