const SOFTWARE_WORD = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/

/** Whether the text is a valid client software name or version (KIP-511). */
export function isClientSoftwareWord(text: string): boolean {
  return SOFTWARE_WORD.test(text)
}

export const JAVA_CLIENT = 'apache-kafka-java'
