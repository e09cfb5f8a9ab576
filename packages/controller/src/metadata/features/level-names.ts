/** Each level is named after the first release that reads it. The parts of the image can import this file. */
export const FormatLevel = { V0_4: 4, V0_5: 5 } as const
