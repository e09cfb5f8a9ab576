/** The part of the `Schema` interface that is the same for all formats. */
import type { Result } from '@kavka/kernel'
import { attemptInSteps } from './rejection.ts'
import type { Compatibility, CompatibilityOptions, Schema, TagChanges, TaggedEntity } from './schema.ts'
import { complete, type Steps } from './steps.ts'
import { changeTags, listTags, type TagTargets } from './tags.ts'

export abstract class SchemaBase {
  abstract normalizedTextInSteps(): Steps<string>
  abstract formattedTextInSteps(format: string): Steps<string>
  abstract checkReadsInSteps(writer: Schema, options?: CompatibilityOptions): Steps<Compatibility>
  protected abstract tagTargets(): Steps<TagTargets>

  normalizedText(): string {
    return complete(this.normalizedTextInSteps())
  }

  formattedText(format: string): string {
    return complete(this.formattedTextInSteps(format))
  }

  checkReads(writer: Schema, options?: CompatibilityOptions): Compatibility {
    return complete(this.checkReadsInSteps(writer, options))
  }

  *taggedEntities(): Steps<TaggedEntity[]> {
    return yield* listTags(yield* this.tagTargets())
  }

  *retaggedText(changes: TagChanges): Steps<Result<string, string>> {
    return yield* attemptInSteps(changeTags(yield* this.tagTargets(), changes))
  }
}
