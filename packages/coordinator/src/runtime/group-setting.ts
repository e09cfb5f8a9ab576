import { resourceKey } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import { groupConfigKeys, groupConfigValue } from '@kavka/kernel'
import type { GroupConfig, GroupConfigDefaults } from '@kavka/kernel'
import { ConfigResourceType } from '@kavka/protocol'

/** Returns the effective value of a setting for a group. */
export function groupSetting<Property extends keyof GroupConfig>(
  image: MetadataImage,
  groupId: string,
  property: Property,
  defaults: GroupConfigDefaults<Property>,
): GroupConfig[Property] {
  return groupConfigValue(property, image.configs.get(resourceKey(ConfigResourceType.GROUP, groupId)), defaults)
}

/** Whether the group overrides the default of a setting. */
export function hasGroupSetting(image: MetadataImage, groupId: string, property: keyof GroupConfig): boolean {
  return image.configs.get(resourceKey(ConfigResourceType.GROUP, groupId))?.has(groupConfigKeys[property].name) ?? false
}
