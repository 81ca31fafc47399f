// The queries of the views.

import { useQuery, type QueryKey } from '@tanstack/react-query';

import { useLive } from '../live/useLive';
import type { LogSelection } from '../pages/records/logQuery';
import { api, authorizedFetch, unwrap } from './client';

/** Pauses while the server is unreachable, because hanging requests would use up the browser's connections. */
function useRecords<T>(queryKey: QueryKey, load: (signal: AbortSignal) => Promise<T>, refetchInterval: number | false) {
  const { cluster, connection } = useLive();
  return useQuery({
    queryKey,
    queryFn: ({ signal }) => load(signal),
    enabled: cluster !== null && connection !== 'lost',
    refetchInterval,
    refetchOnWindowFocus: refetchInterval !== false,
  });
}

export function useAlerts() {
  return useRecords(['alerts'], (signal) => unwrap(api.GET('/api/alerts', { signal })), 3000);
}

export function useBackups() {
  return useRecords(['backups'], (signal) => unwrap(api.GET('/api/backups', { signal })), 60_000);
}

export function useCertificates() {
  return useRecords(['certificates'], (signal) => unwrap(api.GET('/api/certificates', { signal })), 60_000);
}

export interface Subject {
  host?: string;
  component?: string;
}

export function useProbes(query: Subject) {
  return useRecords(['probes', query], (signal) => unwrap(api.GET('/api/probes', { params: { query }, signal })), 3000);
}

export function useHistory({ rangeMs, ...filter }: Subject & { rangeMs?: number; limit?: number }) {
  const { readClock } = useLive();
  const load = (signal: AbortSignal) => {
    const query = { ...filter, sinceMs: rangeMs && readClock() - rangeMs };
    return unwrap(api.GET('/api/history', { params: { query }, signal }));
  };
  return useRecords(['history', filter, rangeMs], load, 10_000);
}

export function useResources(host: string) {
  const load = (signal: AbortSignal) =>
    unwrap(api.GET('/api/hosts/{host}/resources', { params: { path: { host } }, signal }));
  return useRecords(['resources', host], async (signal) => (await load(signal)) ?? null, 3000);
}

export function useLogs(selection: LogSelection & { rangeMs: number }, follow: boolean) {
  const { readClock } = useLive();
  const load = (signal: AbortSignal) => {
    const { hosts, rangeMs, ...filter } = selection;
    const sinceMs = filter.sinceMs ?? (filter.untilMs ?? readClock()) - rangeMs;
    return unwrap(api.GET('/api/logs', { params: { query: { ...filter, host: hosts.join(), sinceMs } }, signal }));
  };
  return useRecords(['logs', selection], load, follow && 3000);
}

/** It bypasses the client's timeout, because collecting a bundle can take minutes. */
export function fetchSupportBundle(query: { sinceMs: number; untilMs?: number }) {
  return unwrap(api.GET('/api/support-bundle', { params: { query }, fetch: (request) => authorizedFetch(request) }));
}

/** The planned topology needs only a cluster file. */
export function useTopology() {
  const { stage, cluster, connection } = useLive();
  return useQuery({
    queryKey: ['topology', cluster?.hosts.map(({ name }) => name).join()],
    queryFn: ({ signal }) => unwrap(api.GET('/api/topology', { signal })),
    enabled: stage !== 'noFile' && connection !== 'lost',
    placeholderData: (previous) => previous,
  });
}

export function useSurvey(without: string[]) {
  const { cluster, connection } = useLive();
  return useQuery({
    queryKey: ['what-if', without, cluster?.hosts.map(({ name }) => name).join()],
    queryFn: ({ signal }) => unwrap(api.POST('/api/what-if', { body: { without }, signal })),
    enabled: connection !== 'lost',
    placeholderData: (previous) => previous,
  });
}
