// Requests the pages of one list, with fewer objects where these are large.
import { grownLimit, isTooLong, pageLimits, shrunkLimit } from '../../core/admission/reflector/index.ts';
import type { ApiServer, ClusterRequest, ClusterResponse } from '../../ports/cluster.ts';

const pageSize = 500;

export class Pager {
  /** The sum of the limits of all pages that have arrived. */
  requested = 0;
  #limit = pageSize;
  readonly #send: ApiServer['send'];
  readonly #request: ClusterRequest;

  constructor(send: ApiServer['send'], request: ClusterRequest) {
    this.#send = send;
    this.#request = request;
  }

  /** @param token from the previous page, or "" */
  async read(token: string): Promise<ClusterResponse> {
    const { path } = this.#request;
    const limit = this.#limit;
    const query = new URLSearchParams({ limit: String(limit), ...(token === '' ? {} : { continue: token }) });
    try {
      const paged = `${path}${path.includes('?') ? '&' : '?'}${query}`;
      const response = await this.#send({ ...this.#request, path: paged, ...pageLimits(limit) });
      this.requested += limit;
      this.#limit = grownLimit(limit, pageSize);
      return response;
    } catch (error) {
      if (limit === 1 || !isTooLong(error)) throw error;
      this.#limit = shrunkLimit(limit);
      return await this.read(token);
    }
  }
}
