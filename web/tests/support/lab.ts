// The lab's hosts, and the cluster on them.

import { execFile } from 'node:child_process';
import { createHash, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { promisify } from 'node:util';

import { parse } from 'yaml';

import { setting } from './environment';

const CONSOLE_PORT = 9350;

interface ClusterFile {
  metadata: { name: string };
  spec: {
    ssh: { keyFile: string };
    networks: { cidr: string }[];
    hosts: { name: string; address: string }[];
    endpoints: { name: string; vip: string }[];
  };
}

export function clusterFile(): ClusterFile {
  return parse(readFileSync(setting('CONSOLE_CLUSTER_FILE'), 'utf8'));
}

/** The options of an operator's console that shares its file and state with the CLI. */
export const labOperator = () => ({ file: setting('CONSOLE_CLUSTER_FILE'), stateHome: setting('CONSOLE_STATE_HOME') });

async function quorate(args: string[], variables: Record<string, string> = {}): Promise<string> {
  const env = { ...process.env, LANG: 'C', ...variables };
  return (await promisify(execFile)(setting('QUORATE_PROGRAM'), args, { env })).stdout.trim();
}

/** Runs a command of the CLI on the cluster file, and returns its output. */
export function cli(...words: string[]): Promise<string> {
  return quorate([...words, setting('CONSOLE_CLUSTER_FILE')], { XDG_STATE_HOME: setting('CONSOLE_STATE_HOME') });
}

export async function killHost(host: string): Promise<void> {
  await quorate(['lab', 'kill', '--name', setting('CONSOLE_LAB'), host]);
}

export function onHost(host: string, ...command: string[]): Promise<string> {
  return quorate(['lab', 'exec', '--name', setting('CONSOLE_LAB'), host, '--', ...command]);
}

export const consolePassword = () => cli('secret', 'show', 'console/password');

export const rootCaFile = () =>
  join(setting('CONSOLE_STATE_HOME'), 'quorate', clusterFile().metadata.name, 'root-ca.crt');

/** The in-cluster console at a host's own address, or by default at the platform's virtual IP. */
export function clusterConsole(host?: string): string {
  const { hosts, endpoints } = clusterFile().spec;
  const address = host
    ? hosts.find(({ name }) => name === host)?.address
    : endpoints.find(({ name }) => name === 'platform')?.vip;
  if (!address) throw new Error(`the cluster file has no address for ${host ?? 'the platform'}`);
  return `https://${address}:${CONSOLE_PORT}`;
}

/** Verifies the certificate of each running host with the root CA, and returns the hashes of the public keys. */
export async function verifiedConsoleKeys(): Promise<string[]> {
  const ca = readFileSync(rootCaFile());
  const { hosts } = clusterFile().spec;
  const probes = await Promise.allSettled(hosts.map(({ name }) => onHost(name, 'true')));
  const running = hosts.filter((_, index) => probes[index]?.status === 'fulfilled');
  return Promise.all(
    running.map(async ({ address }) => {
      const socket = connect({ host: address, port: CONSOLE_PORT, ca });
      await once(socket, 'secureConnect');
      const { publicKey } = new X509Certificate(socket.getPeerCertificate().raw);
      socket.destroy();
      return createHash('sha256')
        .update(publicKey.export({ type: 'spki', format: 'der' }))
        .digest('base64');
    }),
  );
}
