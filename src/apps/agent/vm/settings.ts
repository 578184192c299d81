// The flags and environment variables of `mxagent`.
import type { Values } from '../settings/table.ts';
import { bool, choice, duration, text } from '../settings/values.ts';
import { tagSources } from './tag.ts';

export const table = {
  stateFolder: text('/var/lib/mxagent', {
    flag: 'state-folder',
    env: 'MXAGENT_STATE_FOLDER',
    doc: 'folder of the state and of `versions/REVISION`',
  }),
  runFolder: text('/run/mxagent', {
    flag: 'run-folder',
    env: 'MXAGENT_RUN_FOLDER',
    doc: 'folder in memory for the files of running proxies',
  }),
  store: text('', {
    flag: 'store',
    env: 'MXAGENT_STORE',
    doc: 'HTTP address or folder of the artifacts; empty: another program fills `versions/REVISION`',
  }),
  storeRoot: text('/etc/mxagent/root.json', {
    flag: 'store-root',
    env: 'MXAGENT_STORE_ROOT',
    doc: 'the `root.json` of the store, from `fairway artifact init`',
  }),
  tagFile: text('/etc/mxagent/revision', {
    flag: 'tag-file',
    env: 'MXAGENT_TAG_FILE',
    doc: 'file with the revision that this machine should run',
  }),
  tagSource: choice(
    'file',
    {
      flag: 'tag-source',
      env: 'MXAGENT_TAG_SOURCE',
      doc: "where the machine's revision comes from: `file`, an `ec2` tag in the instance's metadata, or a `gce` attribute",
    },
    tagSources,
  ),
  tagKey: text('mesh-revision', {
    flag: 'tag-key',
    env: 'MXAGENT_TAG_KEY',
    doc: 'key of the tag or attribute',
  }),
  tagEveryMs: duration('5s', { flag: 'tag-every', env: 'MXAGENT_TAG_EVERY', doc: 'time between two reads of the tag' }),
  caAddress: text('', { env: 'CA_ADDR', doc: 'HOST:PORT of a CA that the trial of a new proxy may reach' }),
  logAsJson: bool('false', { flag: 'log_as_json', doc: 'log JSON objects, one per line, instead of text' }),
};

export type Settings = Values<typeof table>;
