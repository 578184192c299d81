// What the EndpointSlices of a Service say about a pod.

export interface EndpointSlice {
  readonly endpoints?: readonly {
    readonly targetRef?: { readonly name?: string };
    /** `ready` is true for all pods of a Service that publishes them, but `serving` is not. */
    readonly conditions?: { readonly serving?: boolean };
  }[];
}

export function isServingIn(slices: readonly EndpointSlice[], pod: string): boolean {
  const own = slices.flatMap((slice) => withOnly(slice, pod).endpoints ?? []);
  return own.length > 0 && own.every(({ conditions }) => conditions?.serving === true);
}

/** The slice without the endpoints of other pods. */
export function withOnly({ endpoints }: EndpointSlice, pod: string): EndpointSlice {
  return { endpoints: (endpoints ?? []).filter(({ targetRef }) => targetRef?.name === pod) };
}
