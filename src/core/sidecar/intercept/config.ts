// Parses the flags of `istio-iptables` into the configuration of the interception. Source: Istio's
// tools/istio-iptables/pkg/cmd.
import type { Problem } from '../../std/errors.ts';

export type Family = 'v4' | 'v6';

export type AllOrListed = 'all' | readonly string[];

export interface InterceptConfig {
  readonly outboundPort: number;
  readonly inboundPort: number;
  readonly tunnelPort: number;
  readonly dnsPort: number;
  readonly uids: readonly string[];
  readonly gids: readonly string[];
  readonly mode: 'REDIRECT' | 'TPROXY';
  /** Empty: inbound traffic is not intercepted. Each list of ports can also have ranges: `80:90`. */
  readonly inboundPorts: AllOrListed;
  readonly inboundPortsExcluded: readonly string[];
  readonly outboundPorts: readonly string[];
  readonly outboundPortsExcluded: readonly string[];
  readonly outboundRanges: Readonly<Record<Family, AllOrListed>>;
  readonly outboundRangesExcluded: Readonly<Record<Family, readonly string[]>>;
  readonly loopback: Readonly<Record<Family, string>>;
  readonly interfacesExcluded: readonly string[];
  readonly virtualInterfaces: readonly string[];
  readonly ownerGroups: AllOrListed;
  readonly ownerGroupsExcluded: readonly string[];
  readonly dns: 'off' | 'all' | Readonly<Record<Family, readonly string[]>>;
  readonly dropInvalid: boolean;
  readonly mark: number;
  readonly routeTable: number;
  readonly families: readonly Family[];
}

/** The texts of the flags. Lists are separated by commas, `*` means all. */
export interface InterceptFlags {
  readonly outboundPort: number;
  readonly inboundPort: number;
  readonly tunnelPort: number;
  readonly uid: string;
  readonly gid: string;
  readonly mode: string;
  readonly inboundPorts: string;
  readonly inboundPortsExcluded: string;
  readonly outboundPorts: string;
  readonly outboundPortsExcluded: string;
  readonly outboundRanges: string;
  readonly outboundRangesExcluded: string;
  readonly loopback: string;
  readonly interfacesExcluded: string;
  readonly virtualInterfaces: string;
  readonly ownerGroups: string;
  readonly ownerGroupsExcluded: string;
  readonly redirectDns: boolean;
  readonly captureAllDns: boolean;
  readonly dropInvalid: boolean;
  readonly mark: number;
  readonly routeTable: number;
  readonly dualStack: boolean;
}

export interface HostNetwork {
  /** Addresses of all interfaces except loopback. */
  readonly addresses: readonly string[];
  /** From resolv.conf. */
  readonly nameservers: readonly string[];
}

const dnsPort = 15_053;

/** The configuration is only valid if there are no problems. */
export function interceptConfig(
  flags: InterceptFlags,
  network: HostNetwork,
): { readonly config: InterceptConfig; readonly problems: readonly Problem[] } {
  const list = listReader();
  const ranges = list.ranges('istio-service-cidr', flags.outboundRanges);
  const excluded = list.ranges('istio-service-exclude-cidr', flags.outboundRangesExcluded);
  if (excluded === 'all') list.reject('istio-service-exclude-cidr', '*');
  const uids = list.words('proxy-uid', flags.uid, /^[\w.-]+$/);
  if (uids.length === 0) list.reject('proxy-uid', flags.uid); // without it, the proxy's own traffic would be redirected to the proxy
  const config: InterceptConfig = {
    outboundPort: flags.outboundPort,
    inboundPort: flags.inboundPort,
    tunnelPort: flags.tunnelPort,
    dnsPort,
    uids,
    gids: flags.gid === '' ? uids : list.words('proxy-gid', flags.gid, /^[\w.-]+$/),
    mode: flags.mode === 'TPROXY' ? 'TPROXY' : 'REDIRECT',
    inboundPorts: list.ports('istio-inbound-ports', flags.inboundPorts),
    inboundPortsExcluded: list.portList('istio-local-exclude-ports', flags.inboundPortsExcluded),
    outboundPorts: list.portList('istio-outbound-ports', flags.outboundPorts),
    outboundPortsExcluded: list.portList('istio-local-outbound-ports-exclude', flags.outboundPortsExcluded),
    outboundRanges: { v4: ofFamily(ranges, 'v4'), v6: ofFamily(ranges, 'v6') },
    outboundRangesExcluded: { v4: listed(ofFamily(excluded, 'v4')), v6: listed(ofFamily(excluded, 'v6')) },
    loopback: { v4: flags.loopback, v6: '::1/128' },
    interfacesExcluded: list.words('istio-exclude-interfaces', flags.interfacesExcluded, interfaceForm),
    virtualInterfaces: list.words('kube-virt-interfaces', flags.virtualInterfaces, interfaceForm),
    ownerGroups:
      flags.ownerGroups === '*' ? 'all' : list.words('ISTIO_OUTBOUND_OWNER_GROUPS', flags.ownerGroups, /^[\w.-]+$/),
    ownerGroupsExcluded: list.words('ISTIO_OUTBOUND_OWNER_GROUPS_EXCLUDE', flags.ownerGroupsExcluded, /^[\w.-]+$/),
    dns: dnsOf(flags, network.nameservers),
    dropInvalid: flags.dropInvalid,
    mark: flags.mark,
    routeTable: flags.routeTable,
    families: familiesOf(flags, network.addresses),
  };
  if (!['', 'REDIRECT', 'TPROXY', 'NONE'].includes(flags.mode))
    list.reject('istio-inbound-interception-mode', flags.mode);
  if (!isRange(flags.loopback)) list.reject('ISTIO_OUTBOUND_IPV4_LOOPBACK_CIDR', flags.loopback);
  return { config, problems: list.problems };
}

const interfaceForm = /^[^\s/]{1,15}$/;

/** Rules for IPv6 are needed if the first address is IPv6, or with dual stack if any is. */
function familiesOf({ dualStack }: InterceptFlags, addresses: readonly string[]): readonly Family[] {
  const isV6 = (address: string | undefined): boolean => address?.includes(':') === true;
  return (dualStack ? addresses.some(isV6) : isV6(addresses[0])) ? ['v4', 'v6'] : ['v4'];
}

/** Without nameservers, DNS is redirected only if `captureAllDns` is set. */
function dnsOf({ redirectDns, captureAllDns }: InterceptFlags, nameservers: readonly string[]): InterceptConfig['dns'] {
  if (!redirectDns) return 'off';
  if (captureAllDns) return 'all';
  const [v4, v6] = [
    nameservers.filter((server) => !server.includes(':')),
    nameservers.filter((server) => server.includes(':')),
  ];
  return v4.length + v6.length === 0 ? 'off' : { v4, v6 };
}

function ofFamily(ranges: AllOrListed, family: Family): AllOrListed {
  return ranges === 'all' ? ranges : ranges.filter((range) => range.includes(':') === (family === 'v6'));
}

function listed(ranges: AllOrListed): readonly string[] {
  return ranges === 'all' ? [] : ranges;
}

function isRange(text: string): boolean {
  const [, v4, v6, length] = /^(?:(\d+\.\d+\.\d+\.\d+)|([0-9a-fA-F.]*:[0-9a-fA-F:.]*))(?:\/(\d+))?$/.exec(text) ?? [];
  if (v4 !== undefined) return v4.split('.').every((part) => Number(part) < 256) && Number(length ?? 32) <= 32;
  return v6 !== undefined && Number(length ?? 128) <= 128;
}

const lastPort = 65_535;

/** A port or a range as iptables prints it. It can be written as for iptables (`80:90`, `1024:`) or nft (`80-90`). */
function portRange(word: string): string | undefined {
  if (!/^(?:\d+|\d*:\d*|\d+-\d+)$/.test(word)) return undefined;
  const [from, to = from] = word.split(/[:-]/);
  const [first, last] = [Number(from), to === '' ? lastPort : Number(to)];
  if (first > last || last > lastPort) return undefined;
  return first === last ? String(first) : `${first}:${last}`;
}

interface ListReader {
  readonly problems: Problem[];
  readonly reject: (flag: string, text: string) => void;
  readonly words: (flag: string, text: string, form: RegExp) => readonly string[];
  readonly ports: (flag: string, text: string) => AllOrListed;
  readonly portList: (flag: string, text: string) => readonly string[];
  readonly ranges: (flag: string, text: string) => AllOrListed;
}

function listReader(): ListReader {
  const problems: Problem[] = [];
  const reject = (flag: string, text: string): void => {
    problems.push({
      code: 'intercept-invalid',
      severity: 'error',
      message: `${flag}: invalid value "${text}"`,
      path: flag,
    });
  };
  const parseList = (flag: string, text: string, isValid: (word: string) => boolean): readonly string[] => {
    const words = text
      .split(',')
      .map((word) => word.trim())
      .filter((word) => word !== '');
    for (const word of words) if (!isValid(word)) reject(flag, word);
    return words;
  };
  const portList = (flag: string, text: string): readonly string[] =>
    parseList(flag, text, (word) => portRange(word) !== undefined).flatMap((word) => portRange(word) ?? []);
  return {
    problems,
    reject,
    portList,
    words: (flag, text, form) => parseList(flag, text, (word) => form.test(word)),
    ports: (flag, text) => (text.trim() === '*' ? 'all' : portList(flag, text)),
    ranges: (flag, text) => (text.trim() === '*' ? 'all' : parseList(flag, text, isRange)),
  };
}
