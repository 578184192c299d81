// The size of environment variables.

/** Linux starts no program with a variable of 128 KiB, including its name. */
export const maxVariableBytes = 131_000;
