// What the kernel knows about the pod's TCP connections, and Envoy's counters do not.
import type { ProxyPolicy } from './policy.ts';
import type { Reading } from './stats.ts';

/** The kernel's tables of the pod's TCP connections. */
export const connectionTables: readonly string[] = ['/proc/net/tcp', '/proc/net/tcp6'];

/** iptables redirects the application's connections to this port of Envoy. */
const outboundPort = 15_001;
const established = '01';
const timeWait = '06';
/** By default, Linux gives clients ports from here on. */
const firstClientPort = 32_768;
/** 127.0.0.0/8, also inside an IPv6 address, and ::1 and ::6, from which Envoy calls the application. The bytes of each word are reversed. */
const loopback = /^(?:(?:0{16}FFFF0000)?.{6}7F|0{25}[16]0{6})$/;
/** The kernel sends this much at once (the first congestion window). */
const smallQueueBytes = 16_384;
/** This timer runs while the client's window is closed. */
const windowTimer = '04';
/** A client that has not answered this many retransmissions or probes in a row is gone. */
const mostUnanswered = 3;

function socketsOf(tables: string) {
  return tables.split('\n').map((line) => {
    const [, local = '', remote = '', state, queues = '', timer = '', retransmits = '', , probes] = line
      .trim()
      .split(/\s+/);
    const [port, unsentBytes] = [local.split(':')[1] ?? '', queues].map((hex) => Number.parseInt(hex, 16));
    const isLost = Math.max(Number.parseInt(retransmits, 16), Number(probes)) >= mostUnanswered;
    return {
      local,
      remote,
      timer,
      port,
      state,
      isBlocked: timer.startsWith(windowTimer),
      isLost,
      unsentBytes: unsentBytes ?? 0,
    };
  });
}

/**
 * The number of outbound connections that are open or have ended within the last second. Short calls are rarely open during a check,
 * and Istio's bootstrap leaves the counters of listeners out.
 */
export function countOutbound(tables: string): number {
  return socketsOf(tables).filter((socket) =>
    hasJustEnded(socket)
      ? socket.port === outboundPort || isClientOfOtherHost(socket)
      : socket.port === outboundPort && socket.state === established,
  ).length;
}

type Socket = ReturnType<typeof socketsOf>[number];

/** The side that closes first stays in TIME_WAIT for 60 s. The table shows the rest in hundredths of a second. */
function hasJustEnded({ state, timer }: Socket): boolean {
  return state === timeWait && Number.parseInt(timer.split(':')[1] ?? '', 16) > 5900;
}

/**
 * The application's side of a redirected connection has the original destination. Connections inside the pod do not count.
 * Envoy's own connections to other hosts look the same, so they count too.
 */
function isClientOfOtherHost({ local, remote, port = 0 }: Socket): boolean {
  const [from = '', to = ''] = [local, remote].map((each) => each.split(':')[0]);
  return port >= firstClientPort && from !== to && !loopback.test(from) && !loopback.test(to);
}

/** Whether `readSendQueues` can change a reading. If another proxy serves the same ports, the kernel keeps sending after this one has ended. */
export function needsSendQueues({ enabled, closesListeners }: ProxyPolicy, reading: Reading): boolean {
  return enabled['send-queues'] && !closesListeners && reading.kind === 'active' && reading.count === 0;
}

/**
 * Counts the sockets that still send to Envoy's clients. The kernel can hold megabytes of a response. They are lost when the pod's network is removed.
 * @param ports those of Envoy's listeners; the tables also have the sockets of other programs
 */
export function readSendQueues(tables: string, ports: readonly number[]): Reading {
  const sending = socketsOf(tables).filter(
    ({ port = 0, isBlocked, isLost, unsentBytes }) =>
      !isLost && unsentBytes > (isBlocked ? 0 : smallQueueBytes) && ports.includes(port),
  );
  return { kind: 'active', count: sending.length, skipped: [] };
}

/**
 * Counts the sockets with a byte that has not arrived, also if the client does not answer: the network may only stall.
 * With TPROXY, the port of a connection is not that of its listener.
 * @param ignored the ports of Envoy that only the agent, probes and scrapes use
 */
export function readAllSendQueues(tables: string, ignored: readonly number[]): Reading {
  // In other states, SYN or FIN can count as one byte.
  const sending = socketsOf(tables).filter(
    ({ port = 0, state, unsentBytes }) => unsentBytes > (state === established ? 0 : 1) && !ignored.includes(port),
  );
  return { kind: 'active', count: sending.length, skipped: [] };
}
