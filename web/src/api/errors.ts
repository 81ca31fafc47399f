import { i18next } from '../i18n';
import type { Message } from './types';

/** A request that the server refused or did not answer. */
export class ApiError extends Error {
  /** The HTTP status, or 0 if no response arrived. */
  readonly status: number;
  readonly messages: Message[];

  constructor(status: number, messages: Message[]) {
    super(messages.map((message) => message.text).join('\n'));
    this.name = 'ApiError';
    this.status = status;
    this.messages = messages;
  }

  /** A proxy may answer with a body that is not `Errors`. */
  static fromResponse(status: number, body: unknown): ApiError {
    const errors = typeof body === 'object' && body !== null && 'errors' in body ? body.errors : null;
    const isOurs = Array.isArray(errors) && typeof errors[0]?.text === 'string';
    return new ApiError(status, isOurs ? errors : [plainMessage(i18next.t('error.status', { status }))]);
  }
}

export function plainMessage(text: string): Message {
  return { code: '', text, commands: [] };
}

export function errorMessages(error: unknown): Message[] {
  if (error instanceof ApiError) return error.messages;
  return [plainMessage(error instanceof Error ? error.message : String(error))];
}
