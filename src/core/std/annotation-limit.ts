// A limit of the API server.

/** The most bytes that the keys and values of an object's annotations can have together. */
export const maxAnnotationBytes = 262_144;
